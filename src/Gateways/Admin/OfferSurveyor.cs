using System.Net.Sockets;
using QuilActors.Actors.Market;
using QuilActors.Crypto.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>Adds to a holder's status why it has no deal. That needs all offers, which can be megabytes, so they are
/// read only for an operator, and remembered for a while. Thread-safe.</summary>
sealed class OfferSurveyor(TimeProvider time)
{
    static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(15), Patience = TimeSpan.FromSeconds(6),
        DialTimeout = TimeSpan.FromSeconds(3);

    readonly Lock _gate = new();
    Task<OfferSurvey?>? _survey;
    long _startedAt;

    public async Task<HolderProcessView> ExplainAsync(HolderProcessView view, Func<Task<IMarketClient>> findClient)
    {
        OfferSurvey? survey = null;
        try
        {
            if (NoDeals.NeedsSurvey(view))
                survey = await Current(await findClient(), view.Key).WaitAsync(Patience, time);
        }
        catch (TimeoutException)
        {
            // The survey goes on, for the next question.
        }
        return NoDeals.Explain(view, survey) is { } why ? view with { Market = view.Market! with { NoDeals = why } }
            : view;
    }

    Task<OfferSurvey?> Current(IMarketClient client, Bytes32 holder)
    {
        lock (_gate)
        {
            if (_survey is null || (_survey.IsCompleted && time.GetElapsedTime(_startedAt) > Lifetime))
                (_survey, _startedAt) = (SurveyAsync(client, holder), time.GetTimestamp());
            return _survey;
        }
    }

    async Task<OfferSurvey?> SurveyAsync(IMarketClient client, Bytes32 holder)
    {
        if ((await client.OffersAsync()).Value is not { } list)
            return null;
        var addresses = list.Offers.FirstOrDefault(one => one.Holder == holder)?.Addresses ?? [];
        var answers = await Task.WhenAll(addresses.Select(AnswersAsync));
        return new OfferSurvey(list, client.Genesis.Profile.Market, !answers.Contains(true));
    }

    /// <summary>A relay that does not answer is reported as a problem of its own.</summary>
    async Task<bool> AnswersAsync(string text)
    {
        if (!Multiaddr.TryParse(text, out var address) || address.Relay is not null)
            return true;
        using var limit = new CancellationTokenSource(DialTimeout, time);
        try
        {
            using var socket = await Connector.ConnectAsync(address.Host, address.Port, limit.Token);
            return true;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return false;
        }
    }
}
