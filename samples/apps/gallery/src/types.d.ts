// The Quil types are declared in quil.d.ts, which comes with the sample "ts".
import type { Likes } from './likes.js';

/** The bindings of app.conf. */
export interface Env {
  MEDIA: Quil.Bucket;
  UPLOADS: Quil.Queue<Upload>;
  CATALOG: Quil.Graph;
  LIKES: Quil.Actors<Likes>;
}

export interface Upload {
  id: string;
}

/** It receives the groups of its route's pattern. */
export type Handler = (request: Request, env: Env, ...groups: string[]) => Promise<Response>;
