import "./services.css";
import { Action, when } from "./action";
import { ApiError } from "./api";
import { el, note, View } from "./dom";
import { group, time } from "./format";
import { sharing } from "./key-sharing";
import { call, pagedCard, PagedListing } from "./service-card";
import { copyable } from "./widgets";

interface Queue { Name: string; Arn: string; Visible: number; InFlight: number; Delayed: number; DeadLetters?: string }
interface Received { Body: string; ReceiptHandle: string }
interface Key { KeyId: string; Aliases: string[]; KeySpec: string; KeyState: string; Version: number }
interface Schedule {
  Name: string; GroupName: string; State: string; ScheduleExpression: string; ScheduleExpressionTimezone: string;
  Target: { Arn: string }; NextSlot?: string; LastFault?: string;
}
interface Task { Id: number; State: string; Priority: number; Tries: number; Worker?: string }
interface Lease { Name: string; Owner: string; Token: number; SecondsLeft: number }
interface User { UserName: string; Policies: string[]; Keys: { AccessKeyId: string; Status: string }[] }
interface Session {
  ClientId: string; User: string; State: string; Subscriptions: number; InFlight: number; Waiting: number;
  Dropped: number;
}
interface Retained { Topic: string; Qos: number; Bytes: number; Preview: string }

const action = (name: string, operation: string, input: object, warning?: string): Action =>
  ({ name, warning, run: () => call(operation, input) });
const show = (name: string, operation: string, input: object): Action =>
  ({ name, run: async () => JSON.stringify(await call(operation, input), null, 2) });

async function attributesOf(QueueUrl: string): Promise<Record<string, string | undefined>> {
  const input = { QueueUrl, AttributeNames: ["All"] };
  return (await call<{ Attributes: Record<string, string> }>("sqs/GetQueueAttributes", input)).Attributes;
}

const arnOf = async (QueueUrl: string) => (await attributesOf(QueueUrl)).QueueArn!;

const queueFields = ([visibility, deadLetters, receives]: string[]) =>
  ({ "visibility, seconds": visibility, "dead-letter queue": deadLetters, "maximum receives": receives });

/** Only the attributes whose fields differ from those before. */
async function attributes([visibility, deadLetters, maxReceiveCount]: string[], before: string[]): Promise<object> {
  if (deadLetters === "" && maxReceiveCount !== before[2] && maxReceiveCount !== "")
    throw new Error("The maximum of receives applies only with a dead-letter queue.");
  return {
    VisibilityTimeout: visibility === before[0] ? null : visibility,
    RedrivePolicy: deadLetters === before[1] && maxReceiveCount === before[2] ? null
      : deadLetters && JSON.stringify({ deadLetterTargetArn: await arnOf(deadLetters), maxReceiveCount }),
  };
}

const newQueue = ["", "", "5"];

const isAbsent = (error: unknown) => error instanceof ApiError && [400, 404].includes(error.status);

/** CreateQueue also succeeds for a queue that exists. */
async function createQueue(QueueName: string, ...values: string[]): Promise<unknown> {
  if (await call("sqs/GetQueueUrl", { QueueName }).catch(error => isAbsent(error) ? false : Promise.reject(error)))
    throw new Error(`The queue ${QueueName} exists.`);
  const Attributes = { FifoQueue: QueueName.endsWith(".fifo"), ...await attributes(values, newQueue) };
  return call("sqs/CreateQueue", { QueueName, Attributes });
}

function changing(QueueUrl: string): Action {
  let before: string[] = [];
  return {
    name: "change",
    prepare: async () => {
      const { VisibilityTimeout = "", RedrivePolicy } = await attributesOf(QueueUrl);
      const { deadLetterTargetArn = "", maxReceiveCount = 5 } = JSON.parse(RedrivePolicy || "{}");
      before = [VisibilityTimeout, deadLetterTargetArn.split(":").pop(), String(maxReceiveCount)];
      return { fields: queueFields(before) };
    },
    run: async (...all) => call("sqs/SetQueueAttributes", { QueueUrl, Attributes: await attributes(all, before) }),
  };
}

const queues: PagedListing<Queue> = {
  title: "Queues", from: ["sqs/DescribeQueues", "Queues", { MaxResults: 100 }], empty: "No queues yet.",
  columns: ["queue", "visible", "in flight", "delayed", "dead letters"],
  cells: queue => [queue.Name, group(queue.Visible), group(queue.InFlight), group(queue.Delayed), queue.DeadLetters],
  add: {
    name: "new queue", run: createQueue,
    fields: { name: { isRequired: true, hint: "End it in `.fifo` to keep the order." }, ...queueFields(newQueue) },
  },
  acts: ({ Name: QueueUrl, Arn: SourceArn }) => [
    {
      name: "send", fields: { message: { lines: "" }, ...QueueUrl.endsWith(".fifo") && { group: "default" } },
      run: (MessageBody, MessageGroupId) => call("sqs/SendMessage",
        { QueueUrl, MessageBody, MessageGroupId, MessageDeduplicationId: MessageGroupId && crypto.randomUUID() }),
    },
    {
      name: "peek",
      run: async () => (await call<{ Messages: { Body: string }[] }>("sqs/PeekMessages", { QueueUrl }))
        .Messages.map(message => message.Body).join("\n") || "The queue is empty.",
    },
    {
      name: "receive", warning: "Its next message is shown here and deleted.",
      run: async () => {
        const input = { QueueUrl, WaitTimeSeconds: 0 };
        const { Messages } = await call<{ Messages?: Received[] }>("sqs/ReceiveMessage", input);
        if (!Messages?.length)
          return "No message is visible.";
        await call("sqs/DeleteMessage", { QueueUrl, ReceiptHandle: Messages[0].ReceiptHandle });
        return Messages[0].Body;
      },
    },
    show("show", "sqs/GetQueueAttributes", { QueueUrl, AttributeNames: ["All"] }),
    changing(QueueUrl),
    action("redrive", "sqs/StartMessageMoveTask", { SourceArn }, "Its messages return to the queues they came from."),
    action("purge", "sqs/PurgeQueue", { QueueUrl }, "All its messages are lost."),
    action("delete", "sqs/DeleteQueue", { QueueUrl }, "The queue and all its messages are lost."),
  ],
};

const symmetric = "SYMMETRIC_DEFAULT";

const toBase64 = (plain: string) => btoa(String.fromCharCode(...new TextEncoder().encode(plain)));
const toText = (base64: string) => new TextDecoder().decode(Uint8Array.from(atob(base64), one => one.charCodeAt(0)));
const field = async (name: string, operation: string, input: object) =>
  (await call<Record<string, string>>(operation, input))[name];

const encrypting = (KeyId: string): Action[] => [
  {
    name: "encrypt", fields: { text: "" },
    run: plain => field("CiphertextBlob", "kms/Encrypt", { KeyId, Plaintext: toBase64(plain) }),
  }, {
    name: "decrypt", fields: { "ciphertext, base64": "" },
    run: async CiphertextBlob => toText(await field("Plaintext", "kms/Decrypt", { KeyId, CiphertextBlob })),
  },
];

/** Builds a signing request with the key's first algorithm, as the command line does. */
async function signed(KeyId: string, plain: string): Promise<object> {
  const { KeyMetadata } = await call<{ KeyMetadata: { SigningAlgorithms?: string[] } }>("kms/DescribeKey", { KeyId });
  if (!KeyMetadata.SigningAlgorithms)
    throw new Error("This key is not for signing.");
  return { KeyId, Message: toBase64(plain), SigningAlgorithm: KeyMetadata.SigningAlgorithms[0] };
}

const signing = (KeyId: string): Action[] => [
  {
    name: "sign", fields: { text: "" },
    run: async plain => field("Signature", "kms/Sign", await signed(KeyId, plain)),
  }, {
    name: "verify", fields: { text: "", "signature, base64": "" },
    run: async (plain, Signature) => {
      await call("kms/Verify", { ...await signed(KeyId, plain), Signature });
      return "The signature is valid.";
    },
  },
];

const keys: PagedListing<Key> = {
  title: "Keys", from: ["kms/DescribeKeys", "Keys"], empty: "No keys yet.",
  columns: ["key", "spec", "state", "version"],
  cells: key => [key.Aliases.join(", ") || key.KeyId, key.KeySpec, key.KeyState, key.Version],
  add: {
    name: "new key",
    fields: { name: "", spec: [symmetric, "ECC_NIST_P256", "ECC_NIST_EDWARDS25519", "ECC_SECG_P256K1", "RSA_3072"] },
    run: (name, KeySpec) => call("kms/CreateKey", {
      AliasName: name.replace(/^(alias\/)?/, "alias/"), KeySpec, KeyUsage: KeySpec === symmetric ? null : "SIGN_VERIFY",
    }),
  },
  acts: ({ KeyId, KeySpec, KeyState }) => [
    show("show", "kms/DescribeKey", { KeyId }),
    ...when(KeyState === "Enabled",
      ...when(/^(ECC|RSA)/.test(KeySpec), show("public key", "kms/GetPublicKey", { KeyId }), ...signing(KeyId)),
      ...when(KeySpec === symmetric, ...encrypting(KeyId), action("rotate", "kms/RotateKeyOnDemand", { KeyId })),
      action("disable", "kms/DisableKey", { KeyId }, "What it has encrypted cannot be read until it is enabled.")),
    ...when(KeyState !== "PendingDeletion", ...sharing(KeyId)),
    ...when(KeyState === "Disabled", action("enable", "kms/EnableKey", { KeyId })),
    KeyState === "PendingDeletion" ? action("restore", "kms/CancelKeyDeletion", { KeyId })
      : action("delete", "kms/ScheduleKeyDeletion", { KeyId }, "In 30 days all that it encrypted is lost."),
  ],
};

/** A queue by its name, or a topic as sns/NAME. */
async function targetOf(name: string): Promise<string> {
  return name.startsWith("sns/")
    ? `arn:aws:sns:us-east-1:${await field("Account", "sts/GetCallerIdentity", {})}:${name.slice(4)}` : arnOf(name);
}

const schedules: PagedListing<Schedule> = {
  title: "Schedules", from: ["scheduler/ListSchedules", "Schedules"], empty: "No schedules yet.",
  columns: ["schedule", "when", "target", "next", "last error"],
  cells: one => [
    `${one.GroupName}/${one.Name}`, `${one.ScheduleExpression} ${one.ScheduleExpressionTimezone}`,
    one.Target.Arn.replace(/^arn:aws:sns:.*:/, "sns/").split(":").pop(),
    one.NextSlot ? time(one.NextSlot) : "never", one.LastFault,
  ],
  add: {
    name: "new schedule",
    fields: {
      name: "", when: "rate(5 minutes)", zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
      target: {
        isRequired: true,
        hint: "A queue, or an MQTT topic such as `sns/bell`. A topic need not be created, and only its subscribers "
          + "get the message.",
      },
      message: { lines: "" },
    },
    run: async (Name, ScheduleExpression, ScheduleExpressionTimezone, to, Input) => call("scheduler/CreateSchedule",
      { Name, ScheduleExpression, ScheduleExpressionTimezone, Target: { Arn: await targetOf(to), Input } }),
  },
  acts: ({ Name, GroupName, State }) => [
    show("show", "scheduler/GetSchedule", { Name, GroupName }),
    {
      name: State === "ENABLED" ? "disable" : "enable",
      run: async () => call("scheduler/UpdateSchedule", {
        ...await call<object>("scheduler/GetSchedule", { Name, GroupName }),
        State: State === "ENABLED" ? "DISABLED" : "ENABLED",
      }),
    },
    action("delete", "scheduler/DeleteSchedule", { Name, GroupName }, "It never fires again."),
  ],
};

const tasks: PagedListing<Task> = {
  title: "Tasks", from: ["task/List", "Tasks"], empty: "No tasks.",
  columns: ["task", "state", "priority", "tries", "worker"],
  cells: task => [task.Id, task.State, task.Priority, task.Tries, task.Worker],
  add: {
    name: "new task", fields: { data: "", "priority, 0 to 255": "0" },
    run: (Data, Priority) => call("task/Submit", { Data, Priority }),
  },
  acts: ({ Id, State }) => [
    show("show", "task/Get", { Id }),
    ...when(State === "Queued" || State === "Running", action("cancel", "task/Cancel", { Id }, "It will not finish.")),
  ],
};

const leases: PagedListing<Lease> = {
  title: "Leases", from: ["lease/List", "Leases"], empty: "No lease is held.",
  columns: ["lease", "owner", "token", "seconds left"],
  cells: lease => [lease.Name, lease.Owner, lease.Token, group(Math.ceil(lease.SecondsLeft))],
  add: {
    name: "acquire", fields: { name: "", seconds: "60" },
    run: (Name, TtlSeconds) => call("lease/Acquire", { Name, TtlSeconds, Owner: "dashboard" }),
  },
  acts: ({ Name, Token }) => [
    action("renew", "lease/Renew", { Name, Token }),
    action("release", "lease/Release", { Name, Token }, "Its holder may still be at work."),
  ],
};

function unusedName(policies: string[], number = 1): string {
  const name = number === 1 ? "quil" : `quil-${number}`;
  return policies.includes(name) ? unusedName(policies, number + 1) : name;
}

const users: PagedListing<User> = {
  title: "Access", from: ["iam/DescribeUsers", "Users"], empty: "There is only the root key.",
  columns: ["user", "keys", "policies"],
  cells: user =>
    [user.UserName, user.Keys.map(key => `${key.AccessKeyId} ${key.Status}`).join(", "), user.Policies.join(", ")],
  add: { name: "new user", fields: { name: "" }, run: UserName => call("iam/CreateUser", { UserName }) },
  acts: ({ UserName, Keys, Policies }) => [
    {
      name: "new key",
      run: async () => el("div", {}, note("Copy the secret now, because it is not shown again."),
        copyable(JSON.stringify(await call("iam/CreateAccessKey", { UserName }), null, 2), "the key")),
    },
    {
      name: "allow", fields: { policy: unusedName(Policies), actions: "s3:GetObject, s3:ListBucket", resources: "*" },
      run: async (PolicyName, ...lists) => {
        if (Policies.includes(PolicyName))
          throw new Error(`${UserName} has a policy ${PolicyName}. Choose another name, or drop that one first.`);
        const [Action, Resource] = lists.map(list => list.split(/\s*,\s*/));
        const policy = { Version: "2012-10-17", Statement: { Effect: "Allow", Action, Resource } };
        return call("iam/PutUserPolicy", { UserName, PolicyName, PolicyDocument: JSON.stringify(policy) });
      },
    },
    ...when(Policies.length > 0, {
      name: "show", fields: { policy: Policies },
      run: async PolicyName => decodeURIComponent(
        (await call<{ PolicyDocument: string }>("iam/GetUserPolicy", { UserName, PolicyName })).PolicyDocument),
    }, {
      name: "drop policy", fields: { policy: Policies }, warning: "Its rules no longer apply.",
      run: PolicyName => call("iam/DeleteUserPolicy", { UserName, PolicyName }),
    }),
    ...when(Keys.length > 0, {
      name: "revoke", fields: { key: Keys.map(key => key.AccessKeyId) }, warning: "The key stops working for good.",
      run: AccessKeyId => call("iam/DeleteAccessKey", { AccessKeyId }),
    }),
    ...when(Keys.length + Policies.length === 0,
      action("delete", "iam/DeleteUser", { UserName }, "The user is deleted for good.")),
  ],
};

const publish = (name: string, Retain: boolean): Action => ({
  name, fields: { topic: "", message: { lines: "" }, QoS: ["1", "0", "2"] },
  help: Retain ? "It replaces the message that the topic retains, if there is one." : undefined,
  run: (Topic, Text, Qos) => call("ipc/Publish", { Topic, Text, Qos, Retain }),
});

const sessions: PagedListing<Session> = {
  title: "MQTT sessions", from: ["ipc/ListSessions", "Sessions"], empty: "No sessions.",
  columns: ["client", "user", "state", "filters", "waiting", "dropped"],
  cells: one =>
    [one.ClientId, one.User, one.State, one.Subscriptions, group(one.Waiting + one.InFlight), group(one.Dropped)],
  add: publish("publish", false),
  acts: ({ ClientId }) => [
    show("show", "ipc/GetSession", { ClientId }),
    action("remove", "ipc/DeleteSession", { ClientId }, "It is disconnected, and its queued messages are lost."),
  ],
};

const retained: PagedListing<Retained> = {
  title: "Retained messages", from: ["ipc/ListRetained", "Messages"], empty: "No retained messages.",
  columns: ["topic", "QoS", "bytes", "preview"],
  cells: one => [one.Topic, one.Qos, group(one.Bytes), one.Preview],
  add: publish("retain", true),
  acts: ({ Topic }) => [
    show("show", "ipc/GetRetained", { Topic }),
    action("remove", "ipc/DeleteRetained", { Topic }, "New subscribers get nothing."),
  ],
};

/** Queues, keys, schedules, tasks, leases, access keys and the state of MQTT. */
export function Services(): View {
  return el("main", { class: "services" },
    [queues, keys, schedules, tasks, leases, users, sessions, retained].map(one => pagedCard<unknown>(one)));
}
