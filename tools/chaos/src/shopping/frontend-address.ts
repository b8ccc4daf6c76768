export interface FrontendAddress {
  readonly name: string;
  readonly url: string;
}
