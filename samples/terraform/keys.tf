resource "aws_kms_key" "main" {
  description             = "Encrypts the audit records of ${var.stage}"
  enable_key_rotation     = true
  rotation_period_in_days = local.production ? 90 : 365
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Sid       = "UserPoliciesApplyIn${title(var.stage)}"
      Effect    = "Allow"
      Principal = { AWS = "arn:aws:iam::${local.account}:root" }
      Action    = "kms:*"
      Resource  = "*"
    }]
  })
}

resource "aws_kms_alias" "main" {
  name          = "alias/${var.name}"
  target_key_id = aws_kms_key.main.id
}

resource "aws_kms_key" "releases" {
  customer_master_key_spec = "ECC_NIST_P256"
  key_usage                = "SIGN_VERIFY"
}

resource "aws_kms_grant" "worker" {
  name              = "worker"
  key_id            = aws_kms_key.main.id
  grantee_principal = aws_iam_role.worker.arn
  operations        = ["Decrypt"]
}
