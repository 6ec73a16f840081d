/** Whether the environment plants the witness of this record. Without `MISTAKE`, the chat is correct. */
export const has = (record) => process.env.MISTAKE === record;
