// What both entry points export.
export type { ChatOptions, ClientOptions, GraphOptions, SpaceInfo } from './client.js';
export { type ErrorCode, SpaceError } from './core/errors.js';
export { formatName } from './core/names.js';
export {
  blank, type BlankNode, formatTerm, iri, type Literal, literal, type NamedNode, type Quad, type Statement, statement,
  type Term,
} from './core/nquads.js';
export { type Message, PrivateChat } from './device/chat.js';
export { UnknownOutcome } from './device/replica.js';
export { type MemberInfo, PrivateSpace, type Roster } from './device/space.js';
export type { Changes, Graph, Row } from './graph/graph.js';
export type { KeyValues } from './graph/key-values.js';
export { PrivateGraph } from './graph/private-graph.js';
