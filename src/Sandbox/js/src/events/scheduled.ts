import { app, createContext, handlerOf } from '../app/app';
import { currentCall } from '../core/call';
import type { Output } from '../core/message';
import { completionOf } from './completion';

export interface ScheduledEvent extends Quil.ScheduledEvent {
  kind: 'scheduled';
  id: string;
}

export async function serveScheduled({ cron, scheduledTime }: ScheduledEvent): Promise<Output> {
  await completionOf(handlerOf('scheduled')({ cron, scheduledTime }, app.env, createContext()));
  await currentCall.confirm();
  return { head: {} };
}
