export default { fetch: request => new Response(`hello ${request.method}\n`) };
