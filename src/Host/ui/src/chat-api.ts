/** The JSON of the admin API's routes for chats. */

export type Route = "Mesh" | "Mix";
export interface Person {
  name: string; address: string; isHere: boolean; isAdmin: boolean; trust: "Unverified" | "Verified" | "Changed";
  safetyNumber?: string;
}
export interface Conversation {
  id: string; name: string; isGroup: boolean; route: Route; people: Person[]; last: number; unread: number;
  waiting: number; epoch?: number; trouble?: string;
}
export interface Line {
  number: number; kind: "Sent" | "Received" | "Notice"; route: Route; at: string; from: string; text: string;
  isWaiting: boolean;
}
