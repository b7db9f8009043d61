import { Hono } from 'hono';
import { cors } from 'hono/cors';

const app = new Hono();

app.use('/api/*', cors());
app.get('/', c => c.text('Hello from Hono!\n'));
app.get('/api/users/:id', c => c.json({ id: c.req.param('id'), query: c.req.query('q') }));
app.post('/api/echo', async c => c.json(await c.req.json(), 201));

export default app;
