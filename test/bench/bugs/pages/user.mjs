import '../../../../scenarios/examples/linux/web-chat/user.mjs';
