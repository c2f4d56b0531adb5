"""The jobs of ci/run.py, and the code that runs them."""
