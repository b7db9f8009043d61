// Prints the processor time and memory that Node.js needs to start and serve one request.
// @ts-expect-error The bundle exists only in the folder where the benchmark installs this script.
import app from './dist/hono.js';

await (await app.fetch(new Request(`http://bench.localhost${process.argv[2]}`))).text();
const { user, system } = process.cpuUsage();
console.log(JSON.stringify({ microseconds: user + system, bytes: process.memoryUsage.rss() }));
