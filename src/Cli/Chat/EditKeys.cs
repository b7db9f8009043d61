namespace QuilActors.Cli.Chat;

/// <summary>What a key does at the chat prompt.</summary>
enum EditAction
{
    None, Insert, Submit, ClearScreen,
    Left, Right, WordLeft, WordRight, Home, End,
    Backspace, Delete, DeleteOrQuit,
    CutWordLeft, CutWordRight, CutToStart, CutToEnd, Paste,
    Older, Newer,
}

/// <summary>The key bindings of the chat prompt: a subset of readline's Emacs mode.</summary>
static class EditKeys
{
    public static EditAction ActionOf(ConsoleKeyInfo key) => (key.Key, key.Modifiers) switch
    {
        (ConsoleKey.Enter, _) => EditAction.Submit,
        (ConsoleKey.LeftArrow, ConsoleModifiers.Control or ConsoleModifiers.Alt) => EditAction.WordLeft,
        (ConsoleKey.RightArrow, ConsoleModifiers.Control or ConsoleModifiers.Alt) => EditAction.WordRight,
        (ConsoleKey.B, ConsoleModifiers.Alt) => EditAction.WordLeft,
        (ConsoleKey.F, ConsoleModifiers.Alt) => EditAction.WordRight,
        (ConsoleKey.LeftArrow, _) or (ConsoleKey.B, ConsoleModifiers.Control) => EditAction.Left,
        (ConsoleKey.RightArrow, _) or (ConsoleKey.F, ConsoleModifiers.Control) => EditAction.Right,
        (ConsoleKey.Home, _) or (ConsoleKey.A, ConsoleModifiers.Control) => EditAction.Home,
        (ConsoleKey.End, _) or (ConsoleKey.E, ConsoleModifiers.Control) => EditAction.End,
        (ConsoleKey.UpArrow, _) or (ConsoleKey.P, ConsoleModifiers.Control) => EditAction.Older,
        (ConsoleKey.DownArrow, _) or (ConsoleKey.N, ConsoleModifiers.Control) => EditAction.Newer,
        (ConsoleKey.Backspace, ConsoleModifiers.Alt) => EditAction.CutWordLeft,
        (ConsoleKey.W, ConsoleModifiers.Control) => EditAction.CutWordLeft,
        (ConsoleKey.D, ConsoleModifiers.Alt) => EditAction.CutWordRight,
        (ConsoleKey.U, ConsoleModifiers.Control) => EditAction.CutToStart,
        (ConsoleKey.K, ConsoleModifiers.Control) => EditAction.CutToEnd,
        (ConsoleKey.Y, ConsoleModifiers.Control) => EditAction.Paste,
        (ConsoleKey.Backspace, _) => EditAction.Backspace,
        (ConsoleKey.Delete, _) => EditAction.Delete,
        (ConsoleKey.D, ConsoleModifiers.Control) => EditAction.DeleteOrQuit,
        (ConsoleKey.L, ConsoleModifiers.Control) or (ConsoleKey.Clear, _) => EditAction.ClearScreen,
        (_, ConsoleModifiers.Alt) => EditAction.None,
        _ => key.KeyChar == '\t' || !char.IsControl(key.KeyChar) ? EditAction.Insert : EditAction.None,
    };
}
