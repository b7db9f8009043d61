// The events that Lambda receives from SQS, S3, IoT rules and EventBridge.
import { log } from '../core/log';
import type { Output } from '../core/message';
import { failuresIn } from '../events/completion';
import { parseBody, type QueueEvent, type QueueMessage } from '../events/queue';
import type { ScheduledEvent } from '../events/scheduled';
import { accountOf, createLambdaContext, invokeQueued } from './invoke';

const REGION = 'us-east-1';

function toRecord(message: QueueMessage, arn: string) {
  const attributes = Object.entries(message.attributes ?? {}).map(([name, value]) => [name, {
    dataType: value.DataType, stringValue: value.StringValue, binaryValue: value.BinaryValue,
    stringListValues: [], binaryListValues: [],
  }]);
  return {
    ...message.sqs,
    messageId: message.id,
    body: message.body,
    md5OfBody: message.md5,
    attributes: {
      ...message.sqs?.attributes,
      ApproximateReceiveCount: String(message.attempts),
      SentTimestamp: String(message.timestamp),
      MessageGroupId: message.groupId,
    },
    messageAttributes: Object.fromEntries(attributes),
    eventSource: 'aws:sqs', eventSourceARN: arn, awsRegion: REGION,
  };
}

/** Delivers one bucket or topic message, or a batch of queue messages. Returns the ids of those that failed. */
async function deliver(messages: QueueMessage[], arn: string): Promise<string[]> {
  if (messages[0].source !== 'queue') return invokeQueued(parseBody(messages[0])).then(() => []);
  return failuresIn(await invokeQueued({ Records: messages.map(message => toRecord(message, arn)) }), messages);
}

export async function serveLambdaQueue({ messages, arn }: QueueEvent): Promise<Output> {
  const groups = Map.groupBy(messages, message => message.source === 'queue' ? 'queue' : message);
  const retry: string[] = [];
  for (const group of groups.values()) {
    try {
      retry.push(...await deliver(group, arn));
    } catch (error) {
      if (groups.size === 1) throw error;
      log('Uncaught', error);
      retry.push(...group.map(({ id }) => id));
    }
  }
  return { head: { retry } };
}

export async function serveLambdaScheduled({ id, scheduledTime }: ScheduledEvent): Promise<Output> {
  const context = createLambdaContext();
  await invokeQueued({
    version: '0', 'detail-type': 'Scheduled Event', source: 'aws.scheduler', region: REGION, resources: [], detail: {},
    id, account: accountOf(context), time: new Date(scheduledTime).toISOString(),
  }, context);
  return { head: {} };
}
