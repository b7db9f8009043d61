import { app, createContext, handlerOf } from '../app/app';
import type { Output } from '../core/message';

export interface ScheduledEvent extends Quil.ScheduledEvent {
  kind: 'scheduled';
}

export async function serveScheduled({ cron, scheduledTime }: ScheduledEvent): Promise<Output> {
  await handlerOf('scheduled')({ cron, scheduledTime }, app.env, createContext());
  return { head: {} };
}
