import { FlagProperty, IntegerProperty, ListProperty, TextProperty } from '../validation/property.js';

export const knownFrontendsMax = 256;

/** A frontend that has subscribed to a catalog's invalidations. */
export class KnownFrontend {
  @TextProperty({ lengthMax: 128 })
  id!: string;

  @TextProperty({ lengthMax: 1024, description: 'the URL of its internal listener' })
  url!: string;
}

/** The response to `GET /audit/settings`: the settings of a catalog or a frontend that must be equal on all machines. */
export class SettingsAudit {
  @TextProperty({ lengthMax: 3, optional: true, description: 'absent on a frontend that cannot know it' })
  currency?: string;

  @FlagProperty({ optional: true, description: 'on a catalog' })
  isRestocking?: boolean;

  @IntegerProperty({ optional: true, description: 'on a catalog that restocks' })
  restockIntervalMs?: number;

  @IntegerProperty({ optional: true, description: 'on a catalog that restocks' })
  restockLevel?: number;

  @TextProperty({
    lengthMax: 64,
    optional: true,
    description: 'on a catalog: a digest of TOYS_CSV with its encoding and options, or "unreadable"',
  })
  toyList?: string;

  @ListProperty(KnownFrontend, { countMax: knownFrontendsMax, optional: true, description: 'on a catalog' })
  frontends?: KnownFrontend[];

  @TextProperty({ lengthMax: 255, optional: true, description: 'on a frontend: where it listens for shoppers' })
  host?: string;

  @IntegerProperty({ optional: true, description: 'on a frontend: the port for shoppers' })
  port?: number;
}
