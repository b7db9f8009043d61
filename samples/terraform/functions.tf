resource "aws_lambda_function" "worker" {
  function_name    = "${var.name}-worker"
  role             = aws_iam_role.worker.arn
  runtime          = "nodejs22.x"
  handler          = "worker.handler"
  filename         = "${path.module}/worker.zip"
  source_code_hash = filebase64sha256("${path.module}/worker.zip")
  timeout          = local.production ? 30 : 10
  publish          = true
  environment {
    variables = { STAGE = var.stage }
  }
}

resource "aws_lambda_alias" "live" {
  name             = "live"
  function_name    = aws_lambda_function.worker.function_name
  function_version = aws_lambda_function.worker.version
}

resource "aws_lambda_event_source_mapping" "jobs" {
  function_name           = aws_lambda_alias.live.arn
  event_source_arn        = aws_sqs_queue.jobs.arn
  batch_size              = local.production ? 10 : 1
  function_response_types = local.production ? ["ReportBatchItemFailures"] : []
}

resource "aws_lambda_permission" "files" {
  statement_id   = "BucketEvents"
  function_name  = aws_lambda_function.worker.function_name
  action         = "lambda:InvokeFunction"
  principal      = "s3.amazonaws.com"
  source_arn     = aws_s3_bucket.files.arn
  source_account = local.account
}

resource "aws_lambda_function_url" "worker" {
  function_name      = aws_lambda_function.worker.function_name
  authorization_type = local.production ? "AWS_IAM" : "NONE"
}

output "worker_url" {
  value = aws_lambda_function_url.worker.function_url
}
