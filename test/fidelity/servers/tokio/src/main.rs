//! POST adds a message, and every request returns all messages.
use axum::{Json, Router};
use tokio::{fs, io::AsyncWriteExt, net::TcpListener, sync::Mutex};

static FILE: Mutex<&str> = Mutex::const_new("messages");

async fn respond(text: String) -> Json<Vec<String>> {
    let path = FILE.lock().await;
    let stored = fs::read_to_string(*path).await.unwrap_or_default();
    let mut messages: Vec<String> = stored.lines().map(String::from).collect();
    if !text.is_empty() && !messages.contains(&text) {
        let mut file = fs::File::options().create(true).append(true).open(*path).await.unwrap();
        file.write_all(format!("{text}\n").as_bytes()).await.unwrap();
        file.sync_all().await.unwrap();
        messages.push(text);
    }
    Json(messages)
}

#[tokio::main]
async fn main() {
    let listener = TcpListener::bind("0.0.0.0:3000").await.unwrap();
    // A task of its own is not cancelled when the client disconnects.
    let app = Router::new().fallback(|text| async { tokio::spawn(respond(text)).await.unwrap() });
    axum::serve(listener, app).await.unwrap();
}
