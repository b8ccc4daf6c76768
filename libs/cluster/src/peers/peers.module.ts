import { HttpModule } from '@nestjs/axios';
import { Module } from '@nestjs/common';
import { PeerConnections } from './peer-connections.js';

/**
 * Outgoing calls to the store's other processes. Interceptors on the exported `HttpService` see product queries and
 * order lookups, but no order, sale or invalidation that travels on a stream.
 */
@Module({
  imports: [HttpModule.register({})],
  providers: [PeerConnections],
  exports: [PeerConnections, HttpModule],
})
export class PeersModule {}
