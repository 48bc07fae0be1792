// Uses node-postgres as its manual does. The argument is a URL.
import { deepStrictEqual as equal, rejects } from 'node:assert';
import pg from 'pg';
import Cursor from 'pg-cursor';

const client = new pg.Client({ connectionString: process.argv[2] });
await client.connect();
const rows = async (...query) => (await client.query(...query)).rows;
equal(await rows('SELECT balance, tags, doc, ts FROM customers WHERE id = $1 AND ts < $2', [3, new Date()]),
  [{ balance: '4.50', tags: ['a', 'b c'], doc: { a: 1 }, ts: new Date('2024-01-01T00:00Z') }]);
equal(await rows('SELECT count(*) FROM orders WHERE id = ANY($1)', [[1, 2]]), [{ count: '2' }]);
equal(await rows('SELECT id FROM customers WHERE balance > $1 ORDER BY id LIMIT $2', [1.4999, 1]), [{ id: 1 }]);
equal(await rows('SELECT $1::bytea AS b', [Buffer.from([0, 255])]), [{ b: Buffer.from([0, 255]) }]);
await rejects(rows('SELECT 1 FROM orders WHERE id = $1', [1.5]), { code: '22P02' });
await rejects(rows('SELECT $1, nope', ['a long value']), { code: '42703', position: '12' });
const cursor = client.query(new Cursor('SELECT id FROM orders'));
equal([(await cursor.read(300)).length, (await cursor.read(300)).length], [300, 200]);
await cursor.close();
equal((await client.query('SELECT 1; SELECT 2')).length, 2);
await client.end();
