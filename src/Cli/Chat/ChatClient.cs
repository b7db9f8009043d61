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

    public Task<ConversationView> ShowAsync(CancellationToken cancel)
        => admin.CallAsync(ChatRoutes.Get.With(ChatRoutes.Conversation, with), cancel);

    public async IAsyncEnumerable<ChatLineView> LinesAsync(
        long after, [EnumeratorCancellation] CancellationToken cancel)
    {
        IReadOnlyList<ChatLineView> page;
        do
        {
            var route = ChatRoutes.ListLines.With(ChatRoutes.Conversation, with)
                .With(ChatRoutes.After, Math.Max(0, after)).With(ChatRoutes.Limit, PageLines);
            page = (await admin.CallAsync(route, cancel)).Items;
            foreach (var line in page)
            {
                after = line.Number;
                yield return line;
            }
        }
        while (page.Count == PageLines);
    }

    public Task<ChatLineView> SendAsync(string text, Route? route, CancellationToken cancel)
        => admin.CallAsync(ChatRoutes.Send, new ChatRequest(with, text, route), cancel);

    public Task<ConversationView> OrderAsync(
        AdminRoute<ChatRequest, ConversationView> route, ChatRequest request, CancellationToken cancel)
        => admin.CallAsync(route, request with { With = with }, cancel);
}
