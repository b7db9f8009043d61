export default {
  /**
   * @param {Request} request
   * @param {{ GREETING: string }} env
   */
  async fetch(request, env) {
    const name = new URL(request.url).searchParams.get('name') ?? 'world';
    console.log('Greeting', name);
    return new Response(`${env.GREETING}, ${name}!\n`);
  },
};
