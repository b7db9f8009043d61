// fetch-sparql-endpoint against a node. Arguments: the admin port, as http://127.0.0.1:8601, and a folder in which npm
// has installed that package. SPARQL_USERNAME and SPARQL_PASSWORD are the id and the secret of a user's key; that
// user's graph is emptied.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { resolve } from "node:path";

const { SparqlEndpointFetcher } = createRequire(resolve(process.argv[3], "index.js"))("fetch-sparql-endpoint");
const endpoint = `${process.argv[2]}/api/v1/sparql`;
const name = 'Zoë + "1" & <100%>';
const names = "SELECT ?name ?none { ?who <urn:name> ?name }";

function client(options = {}, password = process.env.SPARQL_PASSWORD) {
  const authorization = `Basic ${btoa(`${process.env.SPARQL_USERNAME}:${password}`)}`;
  return new SparqlEndpointFetcher({ ...options, defaultHeaders: new Headers({ authorization }) });
}

// Its streams are older than `for await`.
function all(stream) {
  const items = [];
  return new Promise((done, fail) =>
    stream.on("data", item => items.push(item)).on("end", () => done(items)).on("error", fail));
}

await client().fetchUpdate(endpoint, `CLEAR DEFAULT; INSERT DATA { [] <urn:name> '${name}'@de }`);
for (const options of [{}, { method: "GET" }, { directPost: true }]) {
  const rows = await all(await client(options).fetchBindings(endpoint, names));
  assert.deepEqual(rows.map(row => [row.name.value, row.name.language, row.none]), [[name, "de", undefined]]);
  assert.equal(await client(options).fetchAsk(endpoint, "ASK { ?s ?p ?o }"), true);
  const triples = await all(await client(options).fetchTriples(endpoint, "CONSTRUCT WHERE { ?s ?p ?o }"));
  assert.deepEqual(triples.map(one => [one.subject.termType, one.object.value]), [["BlankNode", name]]);
}
await assert.rejects(client().fetchBindings(endpoint, "SELECT ?x { ?x }"), /status 400[^]*line 1/);
await assert.rejects(client({}, "wrong").fetchAsk(endpoint, "ASK {}"), /status 401/);
await assert.rejects(client().fetchUpdate(endpoint, "CLEAR GRAPH <urn:not-mine>"), /status 403/);
await client().fetchUpdate(endpoint, "DELETE WHERE { ?s ?p ?o }");
assert.deepEqual(await all(await client().fetchBindings(endpoint, names)), []);
