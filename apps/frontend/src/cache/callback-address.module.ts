import { Injectable, Module } from '@nestjs/common';

/** The address at which this process receives invalidations. It is known only once the internal port listens. */
@Injectable()
export class CallbackAddress {
  url = '';
}

@Module({ providers: [CallbackAddress], exports: [CallbackAddress] })
export class CallbackAddressModule {}
