import { Module } from '@nestjs/common';
import { CorrectToys } from '@toystore/domain/catalog';
import { StockModule } from '../stock/stock.module.js';
import { CorrectionsController } from './corrections.controller.js';
import { CorrectionsService } from './corrections.service.js';

/** Lets an operator set the stock or price of a toy, or remove it. */
@Module({ imports: [StockModule], controllers: [CorrectionsController], providers: [CorrectionsService, CorrectToys] })
export class CorrectionsModule {}
