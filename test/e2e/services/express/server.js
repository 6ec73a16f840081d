// A chat behind a login: passwords, sessions in cookies, pictures as attachments, compressed answers.
import { resolve } from 'node:path';
import bcrypt from 'bcrypt';
import compression from 'compression';
import express from 'express';
import session from 'express-session';
import multer from 'multer';

const app = express();
const upload = multer({ dest: './uploads' });
const password = await bcrypt.hash('open sesame', 4);
const messages = [];

app.use(compression({ threshold: 0 }));
app.use(session({ secret: 'cat', resave: false, saveUninitialized: false }));
app.use(express.json());

app.post('/login', async (request, response) => {
  if (!(await bcrypt.compare(request.body.password, password))) return response.sendStatus(401);
  request.session.name = request.body.name;
  return response.json({ welcome: request.body.name });
});

app.post('/messages', upload.single('picture'), (request, response) => {
  const { name } = request.session;
  if (name === undefined) return response.sendStatus(401);
  const { room, text } = request.body;
  messages.push({ name, room, text, picture: request.file.filename, at: new Date() });
  return response.status(201).json({ position: messages.length });
});

app.get('/pictures/:name', (request, response) => response.sendFile(resolve('uploads', request.params.name)));

app.get('/messages', (request, response) => response.json(messages.slice(Number(request.query.after))));

app.listen(3000);
