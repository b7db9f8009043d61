using QuilActors.Actors.Comms.Chat;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Comms.Groups;
using Route = QuilActors.Protocols.Comms.Route;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for conversations, groups and chat messages.</summary>
sealed class ChatEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "chat";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        ChatRoutes.List.Handle(_ => AskAsync<ItemList<ConversationView>>(new ListConversations())),
        ChatRoutes.Get.Handle(http => ShowAsync(WithIn(http))),
        ChatRoutes.ListLines.Handle(LinesAsync),
        ChatRoutes.Send.Handle(SendAsync),
        Order(ChatRoutes.MarkRead, (with, asked) => new MarkRead(with, Math.Max(0, asked.Line ?? long.MaxValue))),
        Order(ChatRoutes.Verify, (with, asked) => new VerifyPeer(with, asked.Text ?? "")),
        Order(ChatRoutes.Clear, (with, _) => new ClearHistory(with)),
        Order(ChatRoutes.Create, (with, asked) => new FoundGroup(with, asked.Members ?? [],
            asked.Route ?? Route.Mesh, asked.ByMajority ? GroupPolicy.Majority : GroupPolicy.Admin)),
        Order(ChatRoutes.Add, (with, asked) => new AddMember(with, MemberIn(asked))),
        Order(ChatRoutes.Remove, (with, asked) => new RemoveMember(with, MemberIn(asked))),
        Order(ChatRoutes.Leave, (with, _) => new RemoveMember(with, null)),
        Order(ChatRoutes.Heal, (with, _) => new Heal(with)),
    ];

    AdminHandler Order(AdminRoute<ChatRequest, ConversationView> route, Func<string, ChatRequest, IChatMessage> order)
        => route.Handle(async http =>
        {
            var asked = await ReadAsync(route, http);
            return await ShowAsync((await AskAsync<ChatDone>(order(asked.With!, asked))).Id);
        });

    Task<ConversationView> ShowAsync(string with) => AskAsync<ConversationView>(new ShowConversation(with));

    async Task<ItemList<ChatLineView>> LinesAsync(HttpContext http)
    {
        var (after, limit) = (http.OptionalNumber(ChatRoutes.After), http.Number(ChatRoutes.Limit));
        var lines = await AskAsync<ChatLines>(new ReadLines(WithIn(http), after, (int)limit));
        return new ItemList<ChatLineView>(lines.Items);
    }

    async Task<ChatLineView> SendAsync(HttpContext http)
    {
        var asked = await ReadAsync(ChatRoutes.Send, http);
        var said = await AskAsync<ChatLines>(new Say(asked.With!, asked.Text ?? "", asked.Route));
        return said.Items[0];
    }

    static async Task<ChatRequest> ReadAsync<T>(AdminRoute<ChatRequest, T> route, HttpContext http)
        => await route.ReadAsync(http)
            is { With: not null, Route: null or Route.Mesh or Route.Mix } asked && asked.Members?.Contains(null) != true
            ? asked
            : throw AdminException.BadRequest(
                "the body must be JSON such as {\"with\":\"n2\",\"text\":\"hello\"}; "
                + "see docs/guides/messaging/chat.md");

    static string WithIn(HttpContext http) => http.Text(ChatRoutes.Conversation);

    static string MemberIn(ChatRequest asked)
        => asked.Members is [var member] ? member : throw AdminException.BadRequest("members must list one node");

    Task<T> AskAsync<T>(IChatMessage message) => CommsAnswers.AskAsync<T>(context.Actors.Comms, message);
}
