terraform {
  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = "~> 6.0"
    }
  }
}

variable "endpoint" {
  description = "The gateway of any node"
  default     = "http://127.0.0.1:8600"
}

variable "name" {
  description = "The prefix of all resource names"
  default     = "shop"
}

variable "stage" {
  description = "dev or production"
  default     = "dev"
}

# The access key comes from the environment that `quil env` prints.
provider "aws" {
  region                  = "us-east-1"
  s3_use_path_style       = true
  skip_metadata_api_check = true

  # For bucket tags, the provider puts the account number in front of the host name.
  # With the gateway as the proxy, that name needs no DNS record.
  http_proxy = var.endpoint

  # A service that is missing below then fails, instead of contacting AWS.
  https_proxy = var.endpoint

  endpoints {
    iam       = var.endpoint
    kms       = var.endpoint
    lambda    = var.endpoint
    s3        = var.endpoint
    s3control = var.endpoint
    scheduler = var.endpoint
    sqs       = var.endpoint
    sts       = var.endpoint
  }

  default_tags {
    tags = merge({ stage = var.stage }, local.production ? {} : { temporary = "yes", "cost center" = "r+d" })
  }
}

data "aws_caller_identity" "current" {}

locals {
  production = var.stage == "production"
  account    = data.aws_caller_identity.current.account_id
}
