using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app verify</c>.</summary>
static class VerifyVerb
{
    public static Command Build(CliContext context)
    {
        var call = new Argument<string>("call") { Description = "a call id, from the log or the header x-quil-call" };
        return Verb.Ask(context, "verify", "Replay a call and compare it with its receipt (experimental)",
            async (parsed, admin, print, cancel) =>
            {
                if (!Guid.TryParse(parsed.GetValue(call), out var id))
                    throw new CliException(ExitCode.Usage, "Usage", $"'{parsed.GetValue(call)}' is not a call id",
                        "a call id is a UUID; see the response header x-quil-call, or `quil app logs`");
                var type = AppReceiptJson.Default.AppVerificationView;
                var view = await admin.CallAsync(AppCallRoutes.Verify.With(AppCallRoutes.CallId, $"{id}"), cancel);
                print.One(view, type, [.. RowsOf(view)]);
                if (view.Verdict == nameof(ReceiptVerdict.Differs))
                    throw new CliException(ExitCode.Integrity, view.Verdict, $"verification failed: {view.Reason}");
                if (view.Verdict != nameof(ReceiptVerdict.Verified))
                    throw new CliException(ExitCode.Conflict, view.Verdict, $"cannot check the call: {view.Reason}");
            }, call);
    }

    static IEnumerable<(string, string)> RowsOf(AppVerificationView view)
    {
        yield return ("call", view.Call);
        if (view.Receipt is { } receipt)
        {
            yield return ("app", $"{receipt.App}, version {receipt.Version}");
            yield return ("outcome", $"{receipt.Outcome}, fuel {receipt.Fuel}");
            yield return ("signed by", receipt.SignedBy);
        }
        yield return ("checked by", view.CheckedBy);
        yield return ("verdict", view.Verdict switch
        {
            nameof(ReceiptVerdict.Verified) => "verified",
            nameof(ReceiptVerdict.Differs) => "differs",
            _ => "cannot be checked",
        });
    }
}
