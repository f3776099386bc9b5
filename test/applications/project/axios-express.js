import axios from "axios";
import express from "express";

const app = express();
app.post("/orders", async (_, response) => {
  const { data } = await axios.post(
    "https://bank.invalid/charges",
    { cents: 500 },
    { timeout: 3000 },
  );
  response.json(data);
});
app.listen(3000);
