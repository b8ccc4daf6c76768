import { describe, expect, it, jest } from '@jest/globals';
import { type HttpException, Logger } from '@nestjs/common';
import { ExecutionContextHost } from '@nestjs/core/helpers/execution-context-host.js';
import { firstValueFrom, type Observable } from 'rxjs';
import * as errors from '../../primitives/errors/leader-errors.js';
import type { Obstacle } from '../../wire/calls/member-status.js';
import { respondToMessage } from './leader-error-message.js';
import { toHttp } from './leader-error-response.js';
import { publicMessage, publicObstacle } from './public-text.js';

const secret = 'db.internal rejects the role shop';
const slowness = 'the log server is slow: a call has waited 900 ms';
const unknown = Object.assign(new errors.GroupStoppedError(secret), { code: 'FROM_A_LATER_RELEASE' });
const logged = jest.spyOn(Logger.prototype, 'error').mockImplementation(() => undefined);

function respond(type: string, error: errors.LeaderError, client?: object): unknown {
  const host = new ExecutionContextHost([client]);
  host.setType(type);
  return respondToMessage(error, host);
}

describe('the text that anonymous clients receive', () => {
  it.each<[string, errors.LeaderError]>([
    ["a driver's error", new errors.NoLeaderError('main', 5, { cause: new Error(secret) })],
    ['a cause that is text', new errors.NoLeaderError('main', 5, { cause: secret })],
    ['a reworded message', Object.assign(new errors.NoLeaderError('main', 5), { message: secret })],
    ["a follower's explanation", new errors.NotLeaderError('a', undefined, 1, { slowness: secret })],
    ['the cause of a timeout', new errors.IndeterminateError(1, 1, 'deadlinePassed', undefined, { slowness: secret })],
    ['the location of a log', new errors.GroupExistsError('main', secret)],
    ['invalid options', new errors.InvalidOptionsError('main', [secret])],
    ['an unknown error', unknown],
  ])('omits %s over HTTP, GraphQL, WebSockets and microservices', async (_, error) => {
    const { message, stack, extensions } = respond('graphql', error) as errors.LeaderError;
    const sent: unknown[] = [(toHttp(error) as HttpException).getResponse(), { message, stack, ...extensions }];
    respond('ws', error, { emit: (_event: string, data: unknown) => sent.push(data) });
    await firstValueFrom(respond('rpc', error) as Observable<never>).catch((data: unknown) => sent.push(data));

    expect(sent).toMatchObject(Array(4).fill({ code: error.code, definite: error.definite }));
    expect(JSON.stringify(sent)).not.toContain(secret);
  });

  it.each([
    new errors.NoLeaderError('main', 5),
    new errors.NoLeaderError('main', 5, { cause: slowness }),
    new errors.NotLeaderError('a', { id: 'b', url: 'http://b.example' }, 1),
    new errors.IndeterminateError(1, 1, 'deadlinePassed', undefined, { slowness }),
    new errors.ApplyError(1, 1, 'Error', 'Sold out', false),
    new errors.JobRefusedError('tidy', 'paused', { cause: new Error(secret) }),
  ])('keeps the advice of a $name that quotes no server', (error) => {
    expect(publicMessage(error)).toBe(error.message);
  });

  it('has the status 500 for an unknown error, whose message goes to the log', () => {
    logged.mockClear();

    expect((toHttp(unknown) as HttpException).getStatus()).toBe(500);
    expect(logged).toHaveBeenCalledWith(unknown.message, unknown.stack);
  });

  it.each(['logServer', 'unknown'])('omits the explanation of an obstacle of the kind %s', (kind) => {
    expect(publicObstacle({ kind, why: secret } as Obstacle)?.why).not.toContain(secret);
  });
});
