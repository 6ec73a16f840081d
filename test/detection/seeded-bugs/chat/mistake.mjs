/** Whether the environment plants the seeded bug of this generator. Without `MISTAKE`, the chat is correct. */
export const has = (generator) => process.env.MISTAKE === generator;

/** Whether the chat has this form. Each form is as correct as the usual one. */
export const hasForm = (form) => process.env.FORM === form;
