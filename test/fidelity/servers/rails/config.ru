# A chat on Action Cable, with the messages in SQLite. Each change sends all messages to all subscribers.
require 'rails/all'

class Chat < Rails::Application
  config.load_defaults Rails::VERSION::STRING.to_f
  config.eager_load = true
  config.secret_key_base = 'secret'
  config.logger = Logger.new($stdout)
  config.log_level = :warn
  config.active_storage.service_configurations = {}
  config.action_cable.cable = { 'adapter' => 'async' }
  config.action_cable.disable_request_forgery_protection = true
end
Chat.initialize!

ActiveRecord::Base.connection.execute('create table if not exists messages (id integer primary key, text unique)')
class Message < ActiveRecord::Base; end

class ChatChannel < ActionCable::Channel::Base
  def subscribed = stream_from('chat')

  def speak(data)
    Message.insert({ text: data['text'] }) if data['text']
    ActionCable.server.broadcast('chat', Message.order(:id).pluck(:text))
  end
end

run Chat
