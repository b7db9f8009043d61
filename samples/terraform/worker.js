/** @param {{ Records?: { body?: string, eventName?: string }[] }} event */
exports.handler = async event => {
  for (const record of event.Records ?? []) console.log('received', record.body ?? record.eventName);
  return { stage: process.env.STAGE };
};
