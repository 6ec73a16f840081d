/** Whether the environment plants the witness of this record. Without `MISTAKE`, the chat is correct. */
export const has = (record) => process.env.MISTAKE === record;

/** Whether the chat has this form. Each form is as correct as the usual one. */
export const hasForm = (form) => process.env.FORM === form;
