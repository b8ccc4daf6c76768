import { Module } from '@nestjs/common';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';
import { readStorefront } from './storefront-page.js';
import { STOREFRONT, StorefrontController } from './storefront.controller.js';

@Module({
  controllers: [StorefrontController],
  providers: [
    {
      provide: STOREFRONT,
      inject: [frontendConfig.KEY],
      useFactory: ({ hasLabPage, currency }: FrontendConfig) => readStorefront({ isObserved: hasLabPage, currency }),
    },
  ],
})
export class StorefrontModule {}
