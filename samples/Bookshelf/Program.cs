using QuilActors.Client;
using QuilActors.Samples.Bookshelf;

// Bookshelf [ADMIN-URL TOKEN-FILE]: uses an in-memory graph, or a node's, given its URL and its admin.token file.
using var graph = args is [var node, var tokenFile]
    ? Graph.Connect(new Uri(node), await File.ReadAllTextAsync(tokenFile))
    : Graph.InMemory();

var ada = new Person("urn:data:person:1") { Name = "Ada Lovelace", Born = 1815 };
var charles = new Person("urn:data:person:2") { Name = "Charles Babbage", Born = 1791 };
await graph.StoreAsync([ada, charles,
    new Book("urn:data:book:1") { Title = "Notes on the Analytical Engine", Author = ada, Copies = 3 },
    new Book("urn:data:book:2") { Title = "On the Economy of Machinery", Author = charles }]);

var books = graph.Match<Book>()
    .Where(book => book.Author.Follow().Born > 1800 && book.Copies > 0)
    .OrderBy(book => book.Title).Take(10)
    .Select(book => new { book.Title, Author = book.Author.Follow().Name });

Console.WriteLine(books.ToSparql());
foreach (var book in await books.ToListAsync())
    Console.WriteLine($"{book.Title}, by {book.Author}");
