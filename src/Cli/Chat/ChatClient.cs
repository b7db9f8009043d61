using System.Net.Http.Json;
using System.Runtime.CompilerServices;
using QuilActors.Protocols.Comms;

namespace QuilActors.Cli.Chat;

/// <summary>The admin API client for one conversation of a running node.</summary>
/// <param name="with">The name or id of the conversation.</param>
sealed class ChatClient(AdminClient admin, string with)
{
    const int PageLines = 500;

    /// <summary>How often the node is polled for new messages.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    string Query => $"?with={Uri.EscapeDataString(with)}";

    public Task<ConversationView> ShowAsync(CancellationToken cancel)
        => admin.GetAsync($"chat/conversation{Query}", ChatJson.Default.ConversationView, cancel);

    public async IAsyncEnumerable<ChatLineView> LinesAsync(
        long after, [EnumeratorCancellation] CancellationToken cancel)
    {
        IReadOnlyList<ChatLineView> page;
        do
        {
            page = (await admin.GetAsync(
                $"chat/lines{Query}&after={Math.Max(0, after)}&limit={PageLines}",
                    ChatJson.Default.Lines, cancel)).Items;
            foreach (var line in page)
            {
                after = line.Number;
                yield return line;
            }
        }
        while (page.Count == PageLines);
    }

    public Task<ChatLineView> SendAsync(string text, Route? route, CancellationToken cancel)
        => admin.PostAsync("chat/send", Body(new(with, text, route)), ChatJson.Default.ChatLineView, cancel);

    public Task<ConversationView> OrderAsync(string verb, ChatRequest request, CancellationToken cancel)
        => admin.PostAsync(
            $"chat/{verb}", Body(request with { With = with }), ChatJson.Default.ConversationView, cancel);

    static JsonContent Body(ChatRequest request) => JsonContent.Create(request, ChatJson.Default.ChatRequest);
}
