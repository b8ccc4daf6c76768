import { Body, Controller, HttpCode, Post } from '@nestjs/common';
import { catalogRoutes, ToyCorrection, type ToyCorrectionReport } from '@toystore/contracts';
import { CorrectionsService } from './corrections.service.js';

/**
 * Lets an operator change or remove a toy. Status 504 means that the outcome is unknown. After 4xx, 501 and 503,
 * nothing was changed.
 *
 * A delivery is a correction with the field `add`.
 */
@Controller(catalogRoutes.corrections)
export class CorrectionsController {
  constructor(private readonly corrections: CorrectionsService) {}

  @Post()
  @HttpCode(200)
  correct(@Body() request: ToyCorrection): Promise<ToyCorrectionReport> {
    return this.corrections.correct(request);
  }
}
