import { EventBridgeSchema } from '@aws-lambda-powertools/parser/schemas/eventbridge';
import { LambdaFunctionUrlSchema } from '@aws-lambda-powertools/parser/schemas/lambda';
import { SqsSchema } from '@aws-lambda-powertools/parser/schemas/sqs';

export async function handler(event) {
  (event.Records ? SqsSchema : event.requestContext ? LambdaFunctionUrlSchema : EventBridgeSchema).parse(event);
  console.log('valid');
}
