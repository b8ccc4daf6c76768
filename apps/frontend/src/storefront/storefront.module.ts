import { Module } from '@nestjs/common';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';
import { StoreTag } from './store-tag.js';
import { readStorefront } from './storefront-page.js';
import { STOREFRONT, StorefrontController } from './storefront.controller.js';

@Module({
  controllers: [StorefrontController],
  providers: [
    StoreTag,
    {
      provide: STOREFRONT,
      inject: [frontendConfig.KEY, StoreTag],
      useFactory: ({ hasLabPage }: FrontendConfig, tag: StoreTag) =>
        readStorefront({ isObserved: hasLabPage, storeTag: tag.value }),
    },
  ],
})
export class StorefrontModule {}
