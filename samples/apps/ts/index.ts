// Declare each variable and binding of app.conf here, for example FILES: Quil.Bucket.
interface Env {
  GREETING: string;
}

export default {
  async fetch(request, env) {
    const name = new URL(request.url).searchParams.get('name') ?? 'world';
    return new Response(`${env.GREETING}, ${name}!\n`);
  },
} satisfies Quil.App<Env>;
