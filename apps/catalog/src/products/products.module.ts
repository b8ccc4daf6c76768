import { Module } from '@nestjs/common';
import { ReadStock } from '@toystore/domain/catalog';
import { StockModule } from '../stock/stock.module.js';
import { ProductsController } from './products.controller.js';

@Module({ imports: [StockModule], controllers: [ProductsController], providers: [ReadStock] })
export class ProductsModule {}
