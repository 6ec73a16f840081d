import '../../../scenarios/linux/web-chat/user.mjs';
