import { basicAuth } from 'hono/basic-auth';
import { etag } from 'hono/etag';
import { sign, verify } from 'hono/jwt';
import { secureHeaders } from 'hono/secure-headers';
import { streamSSE, streamText } from 'hono/streaming';
import { timeout } from 'hono/timeout';
import { generateKeyPair, jwtVerify, SignJWT } from 'jose';
import { marked } from 'marked';
import * as z from 'zod';
import app from './hono.js';

const User = z.object({ name: z.string().min(2), mail: z.email() });

app.post('/zod', async c => c.json(User.safeParse(await c.req.json()).error.issues));
app.post('/form', async c => c.json(await c.req.parseBody({ all: true })));
app.get('/marked', c => c.html(marked('# Grüße\n\n* a **b**\n* [c](/d) 😀')));
app.get('/etag', etag(), secureHeaders(), c => c.text('tagged'));
app.get('/private', basicAuth({ username: 'a', password: 'b' }), c => c.text('welcome'));
app.get('/slow', timeout(5), () => new Promise(() => {}));
app.get('/events', c => streamSSE(c, stream => stream.writeSSE({ event: 'greeting', data: 'a\nb' })));
app.get('/stream', c => streamText(c, async stream => {
  await stream.writeln('one');
  await stream.sleep(5);
  await stream.writeln('two');
}));
app.get('/jwt', async c => {
  const token = await sign({ sub: 'a' }, 'secret');
  return c.json([token, await verify(token, 'secret', 'HS256')]);
});
app.get('/jose', async c => {
  const { privateKey, publicKey } = await generateKeyPair('ES256');
  const token = await new SignJWT({ sub: 'a' }).setProtectedHeader({ alg: 'ES256' }).sign(privateKey);
  return c.json((await jwtVerify(token, publicKey)).payload);
});

export default app;
