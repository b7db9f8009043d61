export default {
  async fetch(request, env) {
    const name = new URL(request.url).searchParams.get('name') ?? 'world';
    console.log('Greeting', name);
    return new Response(`${env.GREETING}, ${name}!\n`);
  },
};
