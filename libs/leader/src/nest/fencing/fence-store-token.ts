/** The injection token of the `FenceStore` that the application configured with `FencesModule`. */
export const fenceStoreToken = Symbol.for('@quorumkit/leader:fence-keeper');
/**
 * The injection token of the `FenceStore` that `LeaderModule` provides. It is used if the application configured none.
 */
export const groupFenceStoreToken = Symbol.for('@quorumkit/leader:group-fence-keeper');
