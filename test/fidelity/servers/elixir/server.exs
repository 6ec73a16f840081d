# POST adds a message, and every request returns all messages.
defmodule Server do
  def accept(listener) do
    {:ok, socket} = :gen_tcp.accept(listener)
    spawn(fn -> serve(socket, 0) end)
    accept(listener)
  end

  defp serve(socket, length) do
    case :gen_tcp.recv(socket, 0) do
      {:ok, {:http_header, _, :"Content-Length", _, value}} -> serve(socket, String.to_integer(value))
      {:ok, :http_eoh} -> respond(socket, length)
      {:ok, _} -> serve(socket, length)
      {:error, _} -> :gen_tcp.close(socket)
    end
  end

  defp respond(socket, length) do
    if length > 0 do
      :inet.setopts(socket, packet: :raw)
      {:ok, text} = :gen_tcp.recv(socket, length)
      :inet.setopts(socket, packet: :http_bin)
      Agent.update(Messages, &add(&1, text))
    end

    body = JSON.encode!(Agent.get(Messages, & &1))
    :gen_tcp.send(socket, "HTTP/1.1 200 OK\r\ncontent-length: #{byte_size(body)}\r\n\r\n#{body}")
    serve(socket, 0)
  end

  defp add(messages, text) do
    File.write!("messages", JSON.encode!(text) <> "\n", [:append, :sync])
    Enum.uniq(messages ++ [text])
  end
end

File.touch!("messages")
Agent.start_link(fn -> File.stream!("messages") |> Enum.map(&JSON.decode!/1) |> Enum.uniq() end, name: Messages)
{:ok, listener} = :gen_tcp.listen(3000, [:binary, packet: :http_bin, active: false, reuseaddr: true])
Server.accept(listener)
