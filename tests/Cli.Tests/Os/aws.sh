#!/bin/bash
# Each service from a command line of AWS. Arguments: the program, a gateway.
set -euxo pipefail
program=$1 gateway=$2 name=cli$$
aws() { "$program" --endpoint-url "$gateway" --output text "$@"; }

url=$(aws sqs create-queue --queue-name $name)
account=$(aws sts get-caller-identity --query Account)
aws sqs send-message --queue-url "$url" --message-body 'Grüße'
read -r body handle < <(aws sqs receive-message --queue-url "$url" --query 'Messages[0].[Body,ReceiptHandle]')
[ "$body" = 'Grüße' ]
aws sqs delete-message --queue-url "$url" --receipt-handle "$handle"
role=$(aws iam create-role --role-name $name --query Role.Arn --assume-role-policy-document \
    '{"Statement":{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"Service":"scheduler.amazonaws.com"}}}')
aws scheduler create-schedule --name $name --schedule-expression 'cron(30 2 * * ? *)' --flexible-time-window Mode=OFF \
    --schedule-expression-timezone Europe/Berlin --target "Arn=arn:aws:sqs:us-east-1:$account:$name,RoleArn=$role"

key=$(aws kms create-key --query KeyMetadata.KeyId)
plain=$(printf hello | aws kms encrypt --key-id "$key" --plaintext fileb:///dev/stdin --query CiphertextBlob \
    | base64 -d | aws kms decrypt --ciphertext-blob fileb:///dev/stdin --query Plaintext | base64 -d)
[ "$plain" = hello ]

aws iam create-user --user-name $name
[[ $(aws iam create-access-key --user-name $name --query AccessKey.AccessKeyId) == AKQA* ]]
