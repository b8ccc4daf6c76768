import { Module } from '@nestjs/common';
import { ImportToys } from '@toystore/domain/catalog';
import { StockModule } from '../stock/stock.module.js';
import { ToysController } from './toys.controller.js';
import { ToysService } from './toys.service.js';

@Module({ imports: [StockModule], controllers: [ToysController], providers: [ToysService, ImportToys] })
export class ToysModule {}
