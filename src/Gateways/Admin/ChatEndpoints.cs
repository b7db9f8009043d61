using System.Globalization;
using QuilActors.Actors.Comms.Chat;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Comms.Groups;
using Route = QuilActors.Protocols.Comms.Route;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for conversations, groups and chat messages.</summary>
sealed class ChatEndpoints(AdminContext context) : ICommandPalette
{
    /// <summary>Fits the longest message with every byte escaped.</summary>
    const int BodyBytesMax = 128 << 10;

    const int DefaultLimit = 50;

    public string Name => "chat";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        PaletteCommand.Get("quil chat ls", "chat", async http => await AdminReply.JsonAsync(
            http, await AskAsync<ItemList<ConversationView>>(new ListConversations()), ChatJson.Default.Conversations)),
        PaletteCommand.Get("quil chat who", "chat/conversation", http => ShowAsync(http, WithIn(http))),
        PaletteCommand.Get("quil chat history", "chat/lines", LinesAsync),
        new("quil chat send", HttpMethods.Post, "chat/send", SendAsync),
        Order("", "read", (with, asked) => new MarkRead(with, Math.Max(0, asked.Line ?? long.MaxValue))),
        Order("quil chat verify", "verify", (with, asked) => new VerifyPeer(with, asked.Text ?? "")),
        Order("quil chat clear", "clear", (with, _) => new ClearHistory(with)),
        Order("quil chat create", "create", (with, asked) => new FoundGroup(with, asked.Members ?? [],
            asked.Route ?? Route.Mesh, asked.ByMajority ? GroupPolicy.Majority : GroupPolicy.Admin)),
        Order("quil chat add", "add", (with, asked) => new AddMember(with, MemberIn(asked))),
        Order("quil chat remove", "remove", (with, asked) => new RemoveMember(with, MemberIn(asked))),
        Order("quil chat leave", "leave", (with, _) => new RemoveMember(with, null)),
        Order("quil chat heal", "heal", (with, _) => new Heal(with)),
    ];

    PaletteCommand Order(string verb, string path, Func<string, ChatRequest, IChatMessage> order)
        => new(verb, HttpMethods.Post, $"chat/{path}", async http =>
        {
            var asked = await ReadAsync(http);
            await ShowAsync(http, (await AskAsync<ChatDone>(order(asked.With!, asked))).Id);
        });

    async Task ShowAsync(HttpContext http, string with) => await AdminReply.JsonAsync(
        http, await AskAsync<ConversationView>(new ShowConversation(with)), ChatJson.Default.ConversationView);

    async Task LinesAsync(HttpContext http)
    {
        var limit = NumberIn(http, "limit") ?? DefaultLimit;
        if (limit is < 1 or > ReadLines.LimitMax)
            throw AdminException.BadRequest($"limit must be 1 to {ReadLines.LimitMax}");
        var lines = await AskAsync<ChatLines>(new ReadLines(WithIn(http), NumberIn(http, "after"), (int)limit));
        await AdminReply.JsonAsync(http, new ItemList<ChatLineView>(lines.Items), ChatJson.Default.Lines);
    }

    async Task SendAsync(HttpContext http)
    {
        var asked = await ReadAsync(http);
        var said = await AskAsync<ChatLines>(new Say(asked.With!, asked.Text ?? "", asked.Route));
        await AdminReply.JsonAsync(http, said.Items[0], ChatJson.Default.ChatLineView);
    }

    static async Task<ChatRequest> ReadAsync(HttpContext http)
        => await AdminReply.ReadAsync(http, ChatJson.Default.ChatRequest, BodyBytesMax)
            is { With: not null, Route: null or Route.Mesh or Route.Mix } asked && asked.Members?.Contains(null) != true
            ? asked
            : throw AdminException.BadRequest(
                "the body must be JSON such as {\"with\":\"n2\",\"text\":\"hello\"}; "
                + "see docs/guides/messaging/chat.md");

    static string WithIn(HttpContext http) => http.Request.Query["with"].ToString();

    static string MemberIn(ChatRequest asked)
        => asked.Members is [var member] ? member : throw AdminException.BadRequest("members must list one node");

    static long? NumberIn(HttpContext http, string name) => http.Request.Query[name].ToString() switch
    {
        "" => null,
        var text when long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) => number,
        _ => throw AdminException.BadRequest($"{name} must be a non-negative integer"),
    };

    Task<T> AskAsync<T>(IChatMessage message) => CommsAnswers.AskAsync<T>(context.Actors.Comms, message);
}
