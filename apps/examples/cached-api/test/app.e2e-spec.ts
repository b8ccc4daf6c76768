import type { INestApplication } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import request from 'supertest';
import { DataSource } from 'typeorm';
import { AppModule } from '../src/app.module';
import { Product } from '../src/products/product.entity';

// These tests use the database that DATABASE_URL names, and they run with the cache enabled.
describe('the cached API', () => {
  let app: INestApplication;

  beforeAll(async () => {
    const module = await Test.createTestingModule({ imports: [AppModule] }).compile();
    app = module.createNestApplication();
    await app.listen(0, '127.0.0.1');
  });

  afterAll(() => app.close());

  const get = (path: string) => request(app.getHttpServer()).get(path);

  it('shows a new product immediately, although the list was cached', async () => {
    const products = app.get(DataSource).getRepository(Product);
    await get('/products').expect(200);
    await get('/products').expect('Cache-Status', /hit/);

    const { id } = await products.save({ name: 'yo-yo', stock: 3 });
    const response = await get('/products');
    await products.delete(id);

    expect(response.body).toContainEqual({ id, name: 'yo-yo', stock: 3 });
  });

  it('rejects a request for orders without a valid token', async () => {
    await get('/orders').expect(401);
    await get('/orders').auth('wrong-token', { type: 'bearer' }).expect(401);
  });
});
