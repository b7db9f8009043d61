namespace QuilActors.Protocols.Services.Access;

/// <summary>The actions, resources and condition keys of every operation. Authorization, the validation of policies,
/// <c>quil access explain</c> and docs/reference/actions.md all read it, and denies.py tries a Deny of each row.
/// </summary>
sealed class OperationTable
{
    const string ResourceTag = "aws:ResourceTag/", TagKeys = "aws:TagKeys", RequestTags = "aws:RequestTag/ " + TagKeys;
    const string OfKey = ResourceTag + " kms:KeySpec kms:KeyUsage kms:ResourceAliases";
    const string WithContext = OfKey + " kms:EncryptionContext: kms:EncryptionContextKeys";
    const string Hash = "s3:x-amz-content-sha256", ObjectTag = "s3:ExistingObjectTag/";
    const string OfObject = $"{Hash} {ObjectTag}";
    const string ViaUrl = "lambda:InvokedViaFunctionUrl", AuthType = "lambda:FunctionUrlAuthType";
    const string ForAdmins = "only the admin API has these operations, and it needs the admin token";

    static readonly ResourceForm[] None = [ResourceForm.None], Buckets = [new("s3", "BUCKET")],
        Objects = [new("s3", "BUCKET/KEY")], Queues = [new("sqs", "NAME")], Keys = [new("kms", "key/ID")],
        Roles = [new("iam", "role/PATH")], Topics = [new("iot", "topic/TOPIC")],
        Functions = [new("lambda", "function:NAME")],
        Versions = [.. Functions, new("lambda", "function:NAME:QUALIFIER")];

    readonly List<OperationRow> _rows = [];
    string _service = "";

    /// <summary>The operations to which no policy applies.</summary>
    public static (string Pattern, string Reason)[] Ungoverned { get; } =
    [
        ("sts:GetCallerIdentity", "every valid key may ask whose it is"),
        ("lease:*", ForAdmins), ("task:*", ForAdmins), ("ipc:*", ForAdmins),
        ("scheduler:ListRoleExceptions", ForAdmins),
    ];

    /// <summary>For each service, patterns for the actions of AWS features that do not exist here. Their requests are
    /// refused anyway, so a policy may deny them. Any other action without a row is a mistake.</summary>
    public static IReadOnlyDictionary<string, string> NotOffered { get; }
        = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase)
        {
            ["s3"] = "*Abac *Accelerate* *AccessGrant* *AccessPoint* *Account* *Analytics* *Directory* *Inventory* "
                + "*Job* *Logging *Metadata* *Metrics* *Replicat* *StorageLens* *Tiering* *Torrent *Website "
                + "CreateSession GetDataAccess ObjectOwner* RenameObject RestoreObject SelectObjectContent "
                + "UpdateObjectEncryption",
            ["kms"] = "*CustomKeyStore* *Import* *Region* GetKeyLastUsage ListKeyRotations ListRetirableGrants "
                + "ReplicateKey",
            ["iam"] = "*Account* *Boundary *Certificate* *CloudFront* *ContextKeys* *Delegation* *Federation* *MFA* "
                + "*OpenID* *Organizations* *Password *Profile* *Report *SAML* *Service* *SSH* *Summary Simulate*",
            ["sts"] = "*Token AssumeRoleWith* AssumeRoot Decode* GetAccessKeyInfo Set* TagSession",
            ["lambda"] = "*Capacity* *CodeSigning* *Concurrency* *Durable* *EventInvoke* *Layer* *Recursion* "
                + "*Replication *Runtime* *Scaling* GetAccountSettings InvokeAsync InvokeWithResponseStream",
            ["iot"] = "Accept* Add* Associate* Assume* Attach* Cancel* Clear* Close* Confirm* Create* Delete* "
                + "Deprecate* Describe* Detach* Disable* Disassociate* Enable* Get* List* Open* Put* Register* Reject* "
                + "Remove* Replace* Rotate* Search* Set* Start* Stop* Tag* Test* Transfer* Untag* Update* Validate*",
            ["sqs"] = "",
            ["scheduler"] = "",
            ["graph"] = "",
            ["mqtt"] = "",
            ["sparql"] = "",
        };

    /// <summary>The first row of an operation has its main action.</summary>
    public static List<OperationRow> Build()
    {
        var table = new OperationTable();
        table.AddObjects();
        table.AddUploads();
        table.AddBuckets();
        table.AddQueues();
        table.AddKeys();
        table.AddIdentities();
        table.AddFunctions();
        table.AddSchedules();
        table.AddTopicsAndGraphs();
        return table._rows;
    }

    void AddObjects()
    {
        _service = "s3";
        Versioned("GetObject HeadObject GetObjectAttributes", "GetObject", OfObject);
        Versioned("DeleteObject DeleteObjects", "DeleteObject", OfObject + " s3:if-match");
        foreach (var name in Words("GetObjectAcl GetObjectTagging PutObjectTagging DeleteObjectTagging"))
            Versioned(name, name, OfObject);
        Versioned("PutObjectAcl", "PutObjectAcl", OfObject + " s3:x-amz-acl");
        Own("GetObjectRetention PutObjectRetention GetObjectLegalHold PutObjectLegalHold", Objects,
            OfObject + " s3:VersionId");
        NotDenied("GetObjectAttributes", "always", "GetObjectAttributes", Objects, OfObject);
        NotDenied("GetObjectAttributes", "with a version id", "GetObjectVersionAttributes", Objects,
            OfObject + " s3:VersionId");
        Also("DeleteObject DeleteObjects PutObjectRetention", "to bypass a retention", "BypassGovernanceRetention",
            Objects, Hash + " s3:VersionId");
        Also("GetObject", "with SSE-KMS", "kms:Decrypt", Keys, WithContext);

        void Versioned(string operations, string action, string keys)
        {
            As(operations, action, Objects, keys);
            Also(operations, "instead, with a version id",
                action.Replace("Object", "ObjectVersion", StringComparison.Ordinal), Objects, keys + " s3:VersionId");
        }
    }

    void AddUploads()
    {
        const string Stored = "s3:x-amz-acl s3:x-amz-storage-class s3:x-amz-server-side-encryption "
            + "s3:x-amz-server-side-encryption-aws-kms-key-id";
        const string Step = $"{OfObject} {Stored} s3:ObjectCreationOperation";
        const string Write = Step + " s3:if-match s3:if-none-match", Copies = "CopyObject UploadPartCopy";
        const string OfSource = OfObject + " s3:x-amz-copy-source";
        const string Starts = "PutObject PostObject CopyObject CreateMultipartUpload";
        _service = "s3";
        As("PutObject PostObject CompleteMultipartUpload", "PutObject", Objects, Write);
        As("CopyObject", "PutObject", Objects, Write + " s3:x-amz-copy-source s3:x-amz-metadata-directive");
        As("CreateMultipartUpload UploadPart", "PutObject", Objects, Step);
        As("UploadPartCopy", "PutObject", Objects, Step + " s3:x-amz-copy-source");
        As("ListParts", "ListMultipartUploadParts", Objects, OfObject);
        Own("AbortMultipartUpload", Objects, OfObject);
        Also(Copies, "on the source", "GetObject", Objects, OfSource);
        Also(Copies, "instead, on a source with a version id", "GetObjectVersion", Objects, OfSource + " s3:VersionId");
        NotDenied("CopyObject", "on a source whose tags are copied", "GetObjectTagging", Objects, OfSource);
        foreach (var name in Words(Starts))
        {
            // These concern the new object, so the tags of the one that it replaces do not count.
            var keys = string.Join(' ', _rows.First(row => row.Operation == "s3:" + name).Keys.Except([ObjectTag]));
            NotDenied(name, "with tags", "PutObjectTagging", Objects, keys);
            Also(name, "with a retention", "PutObjectRetention", Objects, keys);
            Also(name, "with a legal hold", "PutObjectLegalHold", Objects, keys);
        }
        Also(Starts, "with SSE-KMS", "kms:GenerateDataKey", Keys, WithContext);
        Also("UploadPart " + Copies, "with SSE-KMS", "kms:Decrypt", Keys, WithContext);
    }

    void AddBuckets()
    {
        const string Listing = Hash + " s3:prefix s3:delimiter";
        _service = "s3";
        As("ListBuckets", "ListAllMyBuckets", [new("s3", "*")], Hash);
        As("ListObjects ListObjectsV2", "ListBucket", Buckets, Listing + " s3:max-keys");
        As("ListObjectVersions", "ListBucketVersions", Buckets, Listing + " s3:max-keys");
        As("ListMultipartUploads", "ListBucketMultipartUploads", Buckets, Listing);
        Own("CreateBucket PutBucketAcl", Buckets, Hash + " s3:x-amz-acl");
        Own("DeleteBucket GetBucketAcl GetBucketLocation GetBucketPolicy PutBucketPolicy DeleteBucketPolicy "
            + "GetBucketPolicyStatus GetBucketRequestPayment PutBucketRequestPayment GetBucketVersioning "
            + "PutBucketVersioning ListTagsForResource TagResource UntagResource", Buckets, Hash);
        Setting("BucketCors", "BucketCORS", "DeleteBucketCors");
        Setting("BucketTagging", "BucketTagging", "DeleteBucketTagging");
        Setting("BucketOwnershipControls", "BucketOwnershipControls", "DeleteBucketOwnershipControls");
        Setting("BucketEncryption", "EncryptionConfiguration", "DeleteBucketEncryption");
        Setting("BucketLifecycleConfiguration", "LifecycleConfiguration", "DeleteBucketLifecycle");
        Setting("PublicAccessBlock", "BucketPublicAccessBlock", "DeletePublicAccessBlock");
        Setting("BucketNotificationConfiguration", "BucketNotification");
        Setting("ObjectLockConfiguration", "BucketObjectLockConfiguration");
        As("HeadBucket", "ListBucket", Buckets, Hash);
        Unset("GetBucketAccelerateConfiguration", "ListBucket", "GetAccelerateConfiguration");
        Unset("GetBucketLogging", "ListBucket", "GetBucketLogging");
        Unset("GetBucketReplication", "ListBucket", "GetReplicationConfiguration");
        Unset("GetBucketWebsite", "ListBucket", "GetBucketWebsite");
        Unset("DeleteBucketReplication", "DeleteBucketSetting", "PutReplicationConfiguration");
        Unset("DeleteBucketWebsite", "DeleteBucketSetting", "DeleteBucketWebsite");
        NotDenied("ListTagsForResource", "always", "GetBucketTagging", Buckets, Hash);
        NotDenied("TagResource UntagResource", "always", "PutBucketTagging", Buckets, Hash);
        NotDenied("CreateBucket", "with tags", "TagResource PutBucketTagging", Buckets, Hash);
        NotDenied("CreateBucket", "with an object ownership", "PutBucketOwnershipControls", Buckets, Hash);
        Also("CreateBucket", "with object lock", "PutBucketVersioning PutBucketObjectLockConfiguration", Buckets, Hash);
        Also("PutBucketNotificationConfiguration", "on a target", "sqs:SendMessage", Queues, ResourceTag);
        Also("PutBucketNotificationConfiguration", "on a target that does not permit the bucket",
            "lambda:InvokeFunction", Versions, ViaUrl);

        void Setting(string inOperations, string inActions, string deletion = "")
        {
            As("Get" + inOperations, "Get" + inActions, Buckets, Hash);
            As($"Put{inOperations} {deletion}", "Put" + inActions, Buckets, Hash);
        }

        void Unset(string operation, string action, string actionOfAws)
        {
            As(operation, action, Buckets, Hash);
            NotDenied(operation, "always", actionOfAws, Buckets, Hash);
        }
    }

    void AddQueues()
    {
        const string Tagging = $"{ResourceTag} {RequestTags}";
        _service = "sqs";
        Own("ListQueues", [new("sqs", "*")]);
        As("DescribeQueues", "GetQueueAttributes", [new("sqs", "*")]);
        Own("CreateQueue TagQueue", Queues, Tagging);
        Own("UntagQueue", Queues, $"{ResourceTag} {TagKeys}");
        Own("GetQueueUrl GetQueueAttributes SetQueueAttributes DeleteQueue PurgeQueue ListQueueTags AddPermission "
            + "RemovePermission ListDeadLetterSourceQueues StartMessageMoveTask ListMessageMoveTasks "
            + "CancelMessageMoveTask", Queues, ResourceTag);
        foreach (var name in Words("SendMessage DeleteMessage ChangeMessageVisibility"))
            As($"{name} {name}Batch", name, Queues, ResourceTag);
        As("ReceiveMessage PeekMessages", "ReceiveMessage", Queues, ResourceTag);
        NotDenied("CreateQueue", "with tags", "TagQueue", Queues, RequestTags);
        Also("CreateQueue", "with a policy", "SetQueueAttributes", Queues, Tagging);
        Also("CreateQueue SetQueueAttributes", "on the dead-letter queue", "SendMessage", Queues, ResourceTag);
        Also("StartMessageMoveTask", "on the source", "ReceiveMessage DeleteMessage", Queues, ResourceTag);
        Also("StartMessageMoveTask", "on the destination", "SendMessage", Queues, ResourceTag);
    }

    void AddKeys()
    {
        const string OfNew = RequestTags + " kms:KeySpec kms:KeyUsage", OfGrant = " kms:GrantIsForAWSResource";
        _service = "kms";
        Own("ListKeys ListAliases GenerateRandom", None);
        As("DescribeKeys", "DescribeKey", None);
        Own("CreateKey", None, OfNew);
        Own("DescribeKey EnableKey DisableKey UpdateKeyDescription ScheduleKeyDeletion CancelKeyDeletion "
            + "EnableKeyRotation DisableKeyRotation GetKeyRotationStatus RotateKeyOnDemand ListResourceTags "
            + "GetKeyPolicy PutKeyPolicy ListKeyPolicies Sign Verify GenerateMac VerifyMac GetPublicKey "
            + "DeriveSharedSecret", Keys, OfKey);
        Own("Encrypt Decrypt GenerateDataKey GenerateDataKeyWithoutPlaintext GenerateDataKeyPair "
            + "GenerateDataKeyPairWithoutPlaintext RetireGrant", Keys, WithContext);
        As("ReEncrypt", "ReEncryptFrom", Keys, WithContext);
        Own("TagResource", Keys, $"{OfKey} {RequestTags}");
        Own("UntagResource", Keys, $"{OfKey} {TagKeys}");
        Own("ListGrants RevokeGrant", Keys, OfKey + OfGrant);
        As("CreateGrant ShareKey", "CreateGrant", Keys,
            WithContext + OfGrant + " kms:GrantOperations kms:GranteePrincipal");
        foreach (var name in Words("CreateAlias UpdateAlias DeleteAlias"))
        {
            Own(name, [new("kms", "alias/ALIAS")]);
            Also(name, "on the alias's key", name, Keys, OfKey);
        }
        Also("ListAliases", "instead, with a key id", "ListAliases", Keys, OfKey);
        Also("ReEncrypt", "on the destination", "ReEncryptTo", Keys, WithContext);
        NotDenied("CreateKey", "with tags", "TagResource", Keys, OfNew);
        Also("CreateKey", "with an alias", "CreateAlias", [new("kms", "alias/ALIAS"), .. Keys], RequestTags);
    }

    void AddIdentities()
    {
        ResourceForm[] users = [new("iam", "user/PATH")], groups = [new("iam", "group/PATH")];
        ResourceForm[] policies = [new("iam", "policy/PATH")];
        _service = "iam";
        Own("ListUsers", [new("iam", "user/")]);
        As("DescribeUsers", "GetAccountAuthorizationDetails", [new("iam", "user/")]);
        Tagged("User", users);
        Identity("User", users, ResourceTag);
        Own("ListUserTags ListGroupsForUser CreateAccessKey ListAccessKeys UpdateAccessKey DeleteAccessKey "
            + "GetAccessKeyLastUsed GetLoginProfile DeleteLoginProfile ListMFADevices ListSSHPublicKeys "
            + "ListServiceSpecificCredentials ListSigningCertificates", users, ResourceTag);
        NotDenied("ListVirtualMFADevices", "always", "ListVirtualMFADevices", None);
        Own("ListGroups", [new("iam", "group/")]);
        Identity("Group", groups, "");
        Own("CreateGroup AddUserToGroup RemoveUserFromGroup", groups);
        Own("ListRoles", [new("iam", "role/")]);
        Tagged("Role", Roles);
        Identity("Role", Roles, ResourceTag);
        Own("ListRoleTags UpdateRoleDescription UpdateAssumeRolePolicy ListInstanceProfilesForRole", Roles,
            ResourceTag);
        Own("ListPolicies", [new("iam", "policy/")]);
        Tagged("Policy", policies);
        Own("DeletePolicy CreatePolicyVersion SetDefaultPolicyVersion DeletePolicyVersion", policies, ResourceTag);
        Own("GetPolicy GetPolicyVersion ListPolicyVersions ListPolicyTags ListEntitiesForPolicy",
            [.. policies, policies[0] with { Owner = "aws" }], ResourceTag);
        _service = "sts";
        Own("AssumeRole", Roles, ResourceTag + " sts:ExternalId sts:RoleSessionName");

        void Tagged(string noun, ResourceForm[] forms)
        {
            Own("Create" + noun, forms, RequestTags);
            Also("Create" + noun, "with tags", "Tag" + noun, forms, RequestTags);
            Own("Tag" + noun, forms, $"{ResourceTag} {RequestTags}");
            Own("Untag" + noun, forms, $"{ResourceTag} {TagKeys}");
        }

        void Identity(string noun, ResourceForm[] forms, string keys)
        {
            Own($"Attach{noun}Policy Detach{noun}Policy", forms, keys + " iam:PolicyARN");
            Own($"Get{noun} Update{noun} Delete{noun} Put{noun}Policy Get{noun}Policy Delete{noun}Policy "
                + $"List{noun}Policies ListAttached{noun}Policies", forms, keys);
        }
    }

    void AddFunctions()
    {
        var mapping = new ResourceForm("lambda", "event-source-mapping:ID");
        _service = "lambda";
        As("Invoke", "InvokeFunction", Versions, ViaUrl);
        Own("InvokeFunctionUrl", Functions, $"{AuthType} {ViaUrl}");
        Own("ListFunctions ListEventSourceMappings", None);
        Own("CreateFunction UpdateFunctionCode UpdateFunctionConfiguration PublishVersion ListVersionsByFunction "
            + "CreateAlias GetAlias UpdateAlias DeleteAlias ListAliases GetFunctionCodeSigningConfig "
            + "GetFunctionConcurrency", Functions);
        Own("GetFunction GetFunctionConfiguration DeleteFunction GetPolicy CreateEventSourceMapping", Versions);
        Own("AddPermission RemovePermission", Versions, AuthType);
        Own("CreateFunctionUrlConfig GetFunctionUrlConfig UpdateFunctionUrlConfig DeleteFunctionUrlConfig "
            + "ListFunctionUrlConfigs", Functions, AuthType);
        Own("GetEventSourceMapping UpdateEventSourceMapping DeleteEventSourceMapping ListTags TagResource "
            + "UntagResource", [.. Versions, mapping]);
        NotDenied("InvokeFunctionUrl", "always", "InvokeFunction", Functions, $"{AuthType} {ViaUrl}");
        Also("CreateFunction CreateEventSourceMapping", "with tags", "TagResource", Functions);
        NotDenied("CreateFunction UpdateFunctionCode", "with Publish", "PublishVersion", Functions);
        Also("CreateFunction UpdateFunctionCode", "on code in a bucket", "s3:GetObject", Objects, ObjectTag);
        Also("CreateEventSourceMapping", "on the source", "sqs:ReceiveMessage sqs:DeleteMessage", Queues);
        Also("UpdateFunctionCode UpdateFunctionConfiguration", "if the app has secrets",
            "secretsmanager:GetSecretValue", [new("secretsmanager", "secret:app-NAME")]);
        PassesRole("CreateFunction UpdateFunctionConfiguration");
    }

    void AddSchedules()
    {
        const string Saves = "CreateSchedule UpdateSchedule", OnTarget = "on a target, without a role";
        ResourceForm[] schedules = [new("scheduler", "schedule/GROUP/NAME")];
        ResourceForm[] groups = [new("scheduler", "schedule-group/GROUP")];
        _service = "scheduler";
        Own("ListSchedules", [new("scheduler", "schedule/*/*")]);
        Own("ListScheduleGroups", [new("scheduler", "schedule-group/*")]);
        Own(Saves + " GetSchedule DeleteSchedule", schedules);
        Own("CreateScheduleGroup GetScheduleGroup DeleteScheduleGroup ListTagsForResource TagResource UntagResource",
            groups);
        NotDenied("CreateScheduleGroup", "with tags", "TagResource", groups);
        Also("DeleteScheduleGroup", "on each schedule", "DeleteSchedule", schedules);
        PassesRole(Saves);
        Also(Saves, OnTarget, "sqs:SendMessage", Queues, ResourceTag);
        Also(Saves, OnTarget, "lambda:InvokeFunction", Versions, ViaUrl);
        Also(Saves, OnTarget, "iot:Publish", Topics);
        NotDenied(Saves, OnTarget, "sns:Publish", [new("sns", "NAME")]);
    }

    void AddTopicsAndGraphs()
    {
        const string Client = "iot:ClientId";
        ResourceForm[] graphs = [new("graph", "IRI"), new("graph", "own")];
        _service = "iot";
        Own("Connect", [new("iot", "client/CLIENT")], Client);
        Own("Subscribe", [new("iot", "topicfilter/FILTER")], Client);
        Own("Publish Receive", Topics, Client);
        NotDenied("Publish", "to retain", "RetainPublish", Topics, Client);
        Also("Connect", "with a will", "Publish", Topics, Client);
        NotDenied("Connect", "with a retained will", "RetainPublish", Topics, Client);
        _service = "graph";
        As("Query", "Read", graphs);
        As("Update", "Write", graphs);
        Also("Update", "to delete", "Read", graphs);
    }

    void PassesRole(string operations)
        => Also(operations, "to set or remove a role", "iam:PassRole", Roles, ResourceTag + " iam:PassedToService");

    /// <summary>Adds operations whose main action has their own name.</summary>
    void Own(string operations, ResourceForm[] forms, string keys = "")
        => Array.ForEach(Words(operations), name => As(name, name, forms, keys));

    void As(string operations, string action, ResourceForm[] forms, string keys = "")
        => _rows.AddRange(RowsOf(operations, action, forms, keys));

    void Also(string operations, string when, string actions, ResourceForm[] forms, string keys = "")
        => _rows.AddRange(RowsOf(operations, actions, forms, keys).Select(row => row with { When = when }));

    void NotDenied(string operations, string when, string actions, ResourceForm[] forms, string keys = "") => _rows
        .AddRange(RowsOf(operations, actions, forms, keys).Select(row => row with { When = when, IsDenyOnly = true }));

    IEnumerable<OperationRow> RowsOf(string operations, string actions, ResourceForm[] forms, string keys)
        => from action in Words(actions)
           from operation in Words(operations)
           select new OperationRow($"{_service}:{operation}",
               action.Contains(':', StringComparison.Ordinal) ? action : $"{_service}:{action}", forms, Words(keys));

    static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
