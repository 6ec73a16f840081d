FROM scratch
COPY . /
WORKDIR /app
VOLUME /data
ENTRYPOINT ["/usr/share/dotnet/dotnet", "Chat.dll"]
