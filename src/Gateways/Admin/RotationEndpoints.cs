using System.Buffers.Text;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Services;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Compromise;
using QuilActors.Protocols.Stripes;
using Fields = QuilActors.Protocols.Wire.Fields;

namespace QuilActors.Gateways.Admin;

/// <summary>The routes of <c>quil account rotate</c>. The client signs, so the owner's words reach no node. The members
/// complete an adopted rotation by themselves; the route only speeds that up and reports on it.</summary>
sealed class RotationEndpoints(AdminContext context)
{
    /// <summary>How often the market is read before its request is reported as pending.</summary>
    const int MarketPollsMax = 20;

    static readonly TimeSpan MarketPause = TimeSpan.FromSeconds(2);

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        AccountRoutes.GetKeys.Handle(async _ => ViewOf(await StatusAsync())),
        AccountRoutes.Appoint.Handle(AppointAsync),
        AccountRoutes.Rotate.Handle(RotateAsync),
    ];

    NodePorts Ports => context.Ports ?? throw AdminException.NotFound("this node has no account");

    AccountKey FirstKey => new(Ports.ClusterKey.Span);

    /// <summary>Tells the holders and the market of the current keys.</summary>
    public static async Task<KeysAnnounced> AnnounceAsync(AdminContext context)
    {
        var answer = await context.Actors.Storage.Ask<object>(new AnnounceKeys(), StorageCommand.Timeout);
        return answer is StorageRefused refused
            ? new([$"the holders may still accept an earlier key: {refused.Message}"], IsMarketPending: false)
            : (KeysAnnounced)answer;
    }

    Task<KeyStatus> StatusAsync() => context.Actors.Keys.Ask<KeyStatus>(new GetKeyStatus(), context.AskTimeout);

    AccountKeysView ViewOf(KeyStatus status)
    {
        var certificate = status.History.LastRotation?.Certificate;
        return new(FirstKey.PublicKey, status.History.Epoch, certificate?.Owner,
            certificate is null ? null : Convert.ToBase64String(Fields.Join(certificate.Write)),
            status.History.Revoked.Any(node => certificate is null || status.History.KeyFor(node) is not null),
            [.. status.Members.Select(static one
                => new MemberKeyView(one.Name ?? "(unknown)", one.Key, one.Epoch, one.IsExcluded))
                .OrderBy(static one => one.Name, StringComparer.Ordinal)]);
    }

    async Task<AppointmentView> AppointAsync(HttpContext http)
    {
        if (await AccountRoutes.Appoint.ReadAsync(http) is not { Owner: { IsZero: false } owner })
            throw AdminException.BadRequest("the body must be JSON with the field owner");
        RequireReady();
        return Ports.Keys.Current.Epoch == 0 ? new(Convert.ToBase64String(FirstKey.Appoint(owner).Signature))
            : throw new AdminException(409, AdminErrors.Conflict, "the account has an owner", "use the owner's words");
    }

    void RequireReady()
    {
        // Below it, the chain can neither kick an excluded member nor replace the key of its deals.
        if (LevelStatus.Of(context.System).Chain < ChainLevel.Safety)
        {
            throw new AdminException(409, AdminErrors.Conflict, $"a rotation needs chain level {ChainLevel.Safety}",
                "run `quil upgrade finish`");
        }
        // The new key would take the holders away from the restored members, and these would stay read-only.
        if (FenceStatus.Of(context.System).Fence is { IsSuperseded: true } fence)
        {
            throw new AdminException(409, AdminErrors.Conflict, fence.Reason,
                "rotate in the restored home; if that is a thief's, run `quil account restore` first");
        }
    }

    async Task<RotationView> RotateAsync(HttpContext http)
    {
        if (await AccountRoutes.Rotate.ReadAsync(http) is not { Rotation: { } text } || !Base64.IsValid(text)
            || !Canonical.TryRead<SignedRotation>(Convert.FromBase64String(text), out var order)
            || order.Certificate.Account != FirstKey.PublicKey)
            throw AdminException.BadRequest("'rotation' must be a signed rotation of this account, in Base64");
        AuditedRequest.Of(http).Note($"keyEpoch={order.Epoch} compromised={(order.IsCompromised ? "true" : "false")} "
            + $"owner={order.Certificate.Owner}");
        RequireReady();
        await context.ChangeKeysAsync(new RotateKey(order));
        var (storage, problems) = (ProtectStorageAsync(http.RequestAborted), new List<string>());
        var secrets = order.IsCompromised ? await ReplaceSecretsAsync(order.Epoch, problems) : null;
        problems.AddRange(await storage);
        if (Ports.RefreshCredentials() is { } unwritten)
            problems.Add(unwritten);
        var status = await StatusAsync();
        // A request with a stolen token may have been under way.
        problems.AddRange(status.History.Changes.OfType<KeyChange.Admission>().Where(one => one.Epoch == order.Epoch)
            .Select(static one => $"the node {one.Key.Node} was given the new key; unless you did that, rotate again"));
        return new(order.Epoch, order.Certificate.Owner, ViewOf(status).Members, secrets, problems);
    }

    async Task<IReadOnlyList<string>> ProtectStorageAsync(CancellationToken cancel)
    {
        for (var poll = 1; ; poll++)
        {
            var announced = await AnnounceAsync(context);
            // A silent holder would make each further poll slow.
            if (announced is not { IsMarketPending: true, Problems.Count: 1 } || poll == MarketPollsMax)
                return announced.Problems;
            await Task.Delay(MarketPause, context.Time, cancel);
        }
    }

    async Task<StolenSecretsView?> ReplaceSecretsAsync(uint keyEpoch, List<string> problems)
    {
        var table = new TableClient(context.Actors.Files) { OutwaitsOutages = true };
        try
        {
            var replaced = await SecretReplacer.FinishAsync(table, keyEpoch);
            var counts = replaced.Counts;
            return new(counts[(int)SecretKind.AdminTokens], counts[(int)SecretKind.AccessKeys],
                counts[(int)SecretKind.Roles], counts[(int)SecretKind.KmsKeys], await ListAsync(table, SecretKind.Apps),
                await ListAsync(table, SecretKind.KmsKeys), await ListAsync(table, SecretKind.Certificates))
            {
                RevokesCertificates = context.Certificates is not null,
                RemovedHosts = replaced.RemovedHosts,
            };
        }
        catch (Refusal refusal)
        {
            problems.Add($"access keys, tokens and KMS keys may not be replaced yet: {refusal.Message}; the members "
                + "keep trying; repeat the command to confirm it and to list the app secrets");
            return null;
        }
    }

    static async Task<List<string>> ListAsync(TableClient table, SecretKind kind)
    {
        var (names, page) = (new List<string>(), new ExposedSecrets([], null));
        do
        {
            var answer = await table.AskAsync(CompromiseCalls.List(kind, page.Next));
            page = CompromiseJson.Default.Decode<ExposedSecrets>(answer);
            names.AddRange(page.Names);
        }
        while (page.Next is not null);
        return names;
    }
}
