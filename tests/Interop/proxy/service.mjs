// A gRPC service whose messages are JSON, so that it needs no schema.
const write = value => Buffer.from(JSON.stringify(value));
const read = bytes => JSON.parse(bytes);
const method = (name, requestStream, responseStream) => ({
  path: `/drill.Drill/${name}`, requestStream, responseStream,
  requestSerialize: write, requestDeserialize: read, responseSerialize: write, responseDeserialize: read,
});

export const service = {
  count: method("Count", false, false), refuse: method("Refuse", false, false), list: method("List", false, true),
  sum: method("Sum", true, false), echo: method("Echo", true, true),
};
