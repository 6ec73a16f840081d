// A NestJS application: a gateway for messages, a controller for the history, one service behind both.
import 'reflect-metadata';
import { Controller, Get, Injectable, Logger, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  ConnectedSocket,
  MessageBody,
  type OnGatewayConnection,
  SubscribeMessage,
  WebSocketGateway,
  WebSocketServer,
} from '@nestjs/websockets';
import type { Server, Socket } from 'socket.io';

interface Message {
  readonly room: string;
  readonly text: string;
}

@Injectable()
class History {
  readonly messages: Message[] = [];

  add(message: Message): number {
    return this.messages.push(message);
  }
}

@WebSocketGateway({ cors: true })
class ChatGateway implements OnGatewayConnection {
  private readonly logger = new Logger(ChatGateway.name);
  @WebSocketServer()
  server!: Server;

  constructor(private readonly history: History) {}

  handleConnection(socket: Socket): void {
    this.logger.log(`${socket.id} has joined`);
  }

  @SubscribeMessage('chat message')
  say(@MessageBody() message: Message, @ConnectedSocket() socket: Socket): number {
    this.logger.log(`${socket.id} says something`);
    this.server.emit('chat message', message);
    return this.history.add(message);
  }
}

@Controller()
class HistoryController {
  constructor(private readonly history: History) {}

  @Get('history')
  all(): readonly Message[] {
    return this.history.messages;
  }
}

@Module({ providers: [History, ChatGateway], controllers: [HistoryController] })
class Application {}

const application = await NestFactory.create(Application);
application.enableShutdownHooks();
await application.listen(3000);
