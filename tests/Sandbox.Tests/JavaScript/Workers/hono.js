import { Hono } from 'hono';
import { getCookie, setCookie } from 'hono/cookie';
import { cors } from 'hono/cors';

const app = new Hono();
app.use('/api/*', cors());
app.get('/', c => c.text('hello'));
app.get('/api/users/:id', c => c.json({ id: c.req.param('id'), q: c.req.query('q'), tags: ['a', 'b'] }));
app.post('/api/echo', async c => c.json(await c.req.json(), 201));
app.get('/redirect', c => c.redirect(new URL('../ü?x=1 2', 'http://bücher.example/a/b').href));
app.get('/cookies', c => {
  setCookie(c, 'a', '1', { expires: new Date(0) });
  setCookie(c, 'b', '2');
  return c.json(getCookie(c));
});

export default app;
