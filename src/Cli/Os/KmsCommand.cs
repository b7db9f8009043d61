using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Os;

/// <summary><c>quil kms</c>.</summary>
sealed class KmsCommand(CliContext context) : ServiceCommand(context, "kms")
{
    const int PlainBytesMax = 4_096, CipherBytesMax = 16_384;

    readonly Argument<string> _key = Word("key", "key name or id");
    readonly Argument<string> _file = Word("file", "input file, or - for standard input");
    readonly Option<string> _out = Text("--out", "write raw bytes to this file instead of printing base64");
    readonly Option<string> _algorithm = Text("--algorithm",
        "signing algorithm; defaults to the first that `quil kms show` lists");

    public Command Build()
    {
        var signature = Word("signature", "signature file, raw or base64");
        var spec = Text("--spec",
            "key type: SYMMETRIC_DEFAULT (default), ECC_NIST_P256, ECC_ED25519, RSA_2048, HMAC_256, ...");
        var usage = Text("--usage", "purpose of a key pair: SIGN_VERIFY (default), ENCRYPT_DECRYPT or KEY_AGREEMENT");
        var user = Word("user", "user name from `quil access ls`");
        var allow = Text("--allow", "operations to grant, e.g. Encrypt,Decrypt; defaults to all cryptographic ones");
        return Verb.Group("kms", "Manage and use encryption and signing keys (KMS)",
            Of("ls", "List keys", run => run.ListAsync("DescribeKeys", "Keys", Column("ID", "KeyId"),
                Column("NAMES", "Aliases"), Column("SPEC", "KeySpec"), Column("STATE", "KeyState"),
                Column("VERSION", "Version", true))),
            Of("create", "Create a key with the given name",
                run => CreateAsync(run, run.Get(spec)?.ToUpperInvariant(), run.Get(usage)), _key, spec, usage),
            Of("show", "Show a key's metadata", async run => run.Show(await DescribeAsync(run)), _key),
            Of("encrypt", "Encrypt up to 4,096 bytes with a symmetric key", async run => await GiveAsync(
                run, "Encrypt", "CiphertextBlob", In(run, new()
                { ["Plaintext"] = Convert.ToBase64String(await run.ReadAsync(run.Get(_file), PlainBytesMax)) })),
                _key, _file, _out),
            Of("decrypt", "Decrypt a file with the key that encrypted it", async run => await GiveAsync(run, "Decrypt",
                "Plaintext", new() { ["CiphertextBlob"] = await Base64Async(run, run.Get(_file)) }), _file, _out),
            Of("sign", "Sign a file", async run => await GiveAsync(run, "Sign", "Signature", await SignedAsync(run)),
                _key, _file, _algorithm, _out),
            Of("verify", "Verify a signature; exit code 8 if it is invalid", async run =>
            {
                var input = await SignedAsync(run);
                input["Signature"] = await Base64Async(run, run.Get(signature));
                await run.DoAsync("Verify", input, "the signature is right");
            }, _key, _file, signature, _algorithm),
            Of("public", "Print a public key as PEM", async run =>
            {
                var key = await run.CallAsync("GetPublicKey", In(run, []));
                key["Pem"] = PemEncoding.WriteString("PUBLIC KEY", Convert.FromBase64String($"{key["PublicKey"]}"));
                run.Show(key, "Pem");
            }, _key),
            Of("share", "Grant a user the use of a key",
                run => ShareAsync(run, run.Get(user), run.Get(allow)), _key, user, allow),
            Of("shares", "List a key's grants", async run => run.List(await GrantsAsync(run, null),
                new("USER", grant => $"{grant["GranteePrincipal"]}".Split('/')[^1]), Column("OPERATIONS", "Operations"),
                Column("CONTEXT", "Constraints")), _key),
            Of("unshare", "Revoke a user's grants on a key", run => UnshareAsync(run, run.Get(user)), _key, user),
            Order("rotate", "Switch to new key material for future encryption", "RotateKeyOnDemand", "rotated"),
            Order("disable", "Disable all use of a key", "DisableKey", "disabled"),
            Order("enable", "Enable a disabled key", "EnableKey", "enabled"),
            Order("rm", "Schedule a key for deletion in 30 days", "ScheduleKeyDeletion",
                "the key will be deleted in 30 days, unless restored"),
            Order("restore", "Cancel a key's scheduled deletion", "CancelKeyDeletion",
                "the key is kept, but disabled"));
    }

    static async Task<string> Base64Async(ServiceRun run, string file)
    {
        var bytes = await run.ReadAsync(file, CipherBytesMax);
        var text = TextFile.Read(bytes);
        return Convert.ToBase64String(Base64.IsValid(text) ? Convert.FromBase64String(text) : bytes);
    }

    string KeyIn(ServiceRun run) => run.Get(_key) is var key
        && (Guid.TryParseExact(key, "D", out _) || key.Split('/', ':') is ["alias" or "arn", _, ..])
        ? key : "alias/" + key;

    JsonObject In(ServiceRun run, JsonObject input)
    {
        input["KeyId"] = KeyIn(run);
        return input;
    }

    Command Order(string name, string description, string action, string done)
        => Of(name, description, run => run.DoAsync(action, In(run, []), done), _key);

    async Task<JsonNode> DescribeAsync(ServiceRun run)
        => (await run.CallAsync("DescribeKey", In(run, [])))["KeyMetadata"]!;

    async Task CreateAsync(ServiceRun run, string? spec, string? usage) => run.Show((await run.CallAsync("CreateKey",
        new()
        {
            ["AliasName"] = KeyIn(run),
            ["KeySpec"] = spec,
            ["KeyUsage"] = usage?.ToUpperInvariant() ?? spec?.Split('_')[0] switch
            {
                null or "SYMMETRIC" => null,
                "HMAC" => "GENERATE_VERIFY_MAC",
                _ => "SIGN_VERIFY",
            },
        }))["KeyMetadata"]!, "KeyId");

    Task ShareAsync(ServiceRun run, string user, string? allowed) => run.DoAsync("ShareKey", In(run, new()
    {
        ["Name"] = "quil",
        ["GranteePrincipal"] = user,
        ["Operations"] = allowed?.Split(',').ToJson(one => one.Trim().Split(':')[^1]),
    }), $"shared with {user}");

    async Task UnshareAsync(ServiceRun run, string user)
    {
        var grants = await GrantsAsync(run, user);
        if (grants.Count == 0)
            throw new CliException(ExitCode.NotFound, "NotFound", $"{user} has no grant", "see `quil kms shares KEY`");
        foreach (var grant in grants)
            await run.CallAsync("RevokeGrant", In(run, new() { ["GrantId"] = $"{grant["GrantId"]}" }));
        run.Say($"revoked; the policies of {user} and of the key still apply");
    }

    Task<List<JsonNode>> GrantsAsync(ServiceRun run, string? user)
        => run.AllAsync("ListGrants", "Grants", In(run, new() { ["GranteePrincipal"] = user }));

    /// <summary>A file of any size is hashed here; Ed25519 needs the message itself.</summary>
    async Task<JsonObject> SignedAsync(ServiceRun run)
    {
        var known = ServiceRun.Items((await DescribeAsync(run))["SigningAlgorithms"]).Select(one => $"{one}").ToList();
        var algorithm = known.Find(one => one == (run.Get(_algorithm)?.ToUpperInvariant() ?? one))
            ?? throw new CliException(ExitCode.Usage, "Usage", "the key cannot sign with this algorithm",
                known.Count > 0
                    ? $"use one of {string.Join(", ", known)}"
                    : "create a signing key: quil kms create NAME --spec ECC_NIST_P256");
        var (isWhole, file) = (algorithm.StartsWith("ED", StringComparison.Ordinal), run.Get(_file));
        return In(run, new()
        {
            ["SigningAlgorithm"] = algorithm,
            ["MessageType"] = isWhole ? "RAW" : "DIGEST",
            ["Message"] = Convert.ToBase64String(
                isWhole ? await run.ReadAsync(file, PlainBytesMax) : await DigestAsync(file, algorithm)),
        });
    }

    static async Task<byte[]> DigestAsync(string file, string algorithm)
    {
        await using var stream = file == "-" ? Console.OpenStandardInput()
            : File.OpenRead(NamedFile.Require(file, "name the file that is signed"));
        return await CryptographicOperations.HashDataAsync(new("SHA" + algorithm.Split('_')[^1]), stream);
    }

    async Task GiveAsync(ServiceRun run, string action, string field, JsonObject input)
    {
        var answer = await run.CallAsync(action, input);
        if (run.Get(_out) is not { } path)
        {
            run.Show(answer, field);
            return;
        }
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (field == "Plaintext" && !OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        await using var file = File.Open(NamedFile.RequireFolder(path, "name a file in a folder that exists"), options);
        await file.WriteAsync(Convert.FromBase64String($"{answer[field]}"));
    }
}
