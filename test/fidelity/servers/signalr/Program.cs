// A chat with its messages in a file. Each message goes to all clients with its position.
using Microsoft.AspNetCore.SignalR;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddSignalR();
var app = builder.Build();
app.MapHub<Chat>("/chat");
app.Run("http://*:8080");

class Chat : Hub
{
    const string Path = "/data/messages";
    static readonly SemaphoreSlim Turn = new(1);
    static readonly List<string> Messages = File.Exists(Path) ? [.. File.ReadLines(Path)] : [];

    public Task Send(string text) => InTurn(async () =>
    {
        if (Messages.Contains(text)) return;
        await File.AppendAllLinesAsync(Path, [text]);
        Messages.Add(text);
        await Clients.Group("readers").SendAsync("message", text, Messages.Count);
    });

    public Task Subscribe(int after) => InTurn(async () =>
    {
        while (after < Messages.Count) await Clients.Caller.SendAsync("message", Messages[after], ++after);
        await Groups.AddToGroupAsync(Context.ConnectionId, "readers");
    });

    static async Task InTurn(Func<Task> action)
    {
        await Turn.WaitAsync();
        try { await action(); }
        finally { Turn.Release(); }
    }
}
