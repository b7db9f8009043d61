using System.Text;

namespace QuilActors.Sandbox.Tests.JavaScript;

public sealed class ModuleTests
{
    [JavaScriptTheory]
    [InlineData("import { n } from './lib/a.js'; export const handler = () => n;")]
    [InlineData("import { n } from './lib'; export default { n, handler() { return this.n; } };")]
    [InlineData("import data from './data.json' with { type: 'json' }; export const handler = () => data.n;")]
    [InlineData("import all, { n } from './common.js'; export const handler = () => all.n & n;")]
    [InlineData("export const handler = async () => (await import('./lib/a.ts')).n;")]
    [InlineData("const exports = await new Promise(r => setTimeout(r, 9, 7)); export const handler = () => exports;")]
    [InlineData("#!/usr/bin/env node\nsloppy = require('./common'); exports.handler = () => sloppy.n; // end")]
    [InlineData("module.exports = { handler(event, context, done) { setTimeout(done, 5, null, 7); } };")]
    public async Task Modules_of_each_format_are_loaded(string main) => Assert.Equal("7", await App(main).ValueAsync());

    [JavaScriptTheory]
    [InlineData("\nlet = = 1", "index.js:2: SyntaxError")]
    [InlineData("exports.a = 1;\n\nnull.a", "index.js:3: TypeError")]
    [InlineData("import './lib/broken.js'", "lib/broken.js:2: RangeError: no")]
    [InlineData("import './broken.json'", "broken.json:2: SyntaxError")]
    [InlineData("// 'node:fs'\nimport 'node:fs'", "index.js:2: .*\"node:fs\".*Bundle npm packages")]
    [InlineData("\nrequire('aws-sdk')", "index.js:2: .*\"aws-sdk\".*Bundle npm packages")]
    [InlineData("import '../common.js'", "index.js:1: .*no such file")]
    [InlineData("import { n } from './lib';\nimport { m } from './lib';", "index.js:2: .*export 'm'")]
    [InlineData("\ncrypto.randomUUID()", "index.js:2: .*Move it into a handler")]
    [InlineData("\nawait fetch('http://app.example')", "index.js:2: .*Move it into a handler")]
    [InlineData("export default {}", "index.js exports no handler")]
    public async Task A_load_error_names_its_place(string main, string pattern)
        => Assert.Matches(pattern, await App(main).LoadErrorAsync());

    [JavaScriptTheory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public async Task A_file_may_have_a_byte_order_mark(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        byte[] file = [.. encoding.Preamble, .. encoding.GetBytes("// a\r\nexport const handler = () => 'é';\r\n")];
        Assert.Equal("\"é\"", await new TestGuest(("index.js", file)).ValueAsync());
    }

    [JavaScriptFact]
    public async Task TypeScript_keeps_its_line_numbers()
    {
        static Task<string> StripAsync(string source)
            => TestGuest.SharedRunner.StripTypesAsync("a.ts", source, CancellationToken.None);
        var code = await StripAsync("""
            import { Handler } from 'only-types';
            enum Color { Red, Green }
            const unused: Handler | null = null;
            throw new Error(Color[1] satisfies string);
            """);
        Assert.Contains("a.ts:4: Error: Green", await new TestGuest(("a.ts", code)).LoadErrorAsync());
        var refusal = await Assert.ThrowsAsync<Refusal>(() => StripAsync("\nlet a: = 1"));
        Assert.Contains("a.ts:2: SyntaxError", refusal.Message);
    }

    [JavaScriptFact]
    public async Task Handlers_and_classes_are_listed()
    {
        var guest = new TestGuest("export default { queue() {} }; export class Cart {} export const n = 1;");
        Assert.Equal(["queue", "Cart"], (await guest.LoadAsync()).Exports!);
        Assert.Equal("{'status':404}", (await guest.SendAsync()).Output.Show());
    }

    static TestGuest App(string main) => new(
        ("index.js", main), ("lib/index.js", "export * from '../lib/./a'"), ("lib/a.ts", "export const n = 7;"),
        ("common.js", "exports.n = require('./data.json').n;"), ("data.json", """{"n":7}"""),
        ("lib/broken.js", "\nthrow new RangeError('no');"), ("broken.json", "{\n,}"));
}
